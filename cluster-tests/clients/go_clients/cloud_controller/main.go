// cloud_controller runs the controllers for Nodes of k8s.io/cloud-provider, with a fake cloud.
//
//	cloud_controller FOLDER
//
// Each file in FOLDER is a machine. Its name is that of the Node, and it contains the machine's
// address, or nothing while the machine is off.
package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	cloudprovider "k8s.io/cloud-provider"
	"k8s.io/cloud-provider/controllers/node"
	"k8s.io/cloud-provider/controllers/nodelifecycle"
	metrics "k8s.io/component-base/metrics/prometheus/controllers"
	"k8s.io/klog/v2"
)

const period = 200 * time.Millisecond

type folderCloud struct {
	cloudprovider.Interface // The controllers call only the methods below.
	folder                  string
}

func (c folderCloud) ProviderName() string                           { return "folder" }
func (c folderCloud) Instances() (cloudprovider.Instances, bool)     { return nil, false }
func (c folderCloud) InstancesV2() (cloudprovider.InstancesV2, bool) { return c, true }

func (c folderCloud) address(of *core.Node) (string, error) {
	content, err := os.ReadFile(filepath.Join(c.folder, of.Name))
	return string(content), err
}

func (c folderCloud) InstanceExists(_ context.Context, of *core.Node) (bool, error) {
	_, err := c.address(of)
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

func (c folderCloud) InstanceShutdown(_ context.Context, of *core.Node) (bool, error) {
	address, err := c.address(of)
	return address == "", err
}

func (c folderCloud) InstanceMetadata(_ context.Context, of *core.Node) (*cloudprovider.InstanceMetadata, error) {
	address, err := c.address(of)
	metadata := &cloudprovider.InstanceMetadata{ProviderID: "folder://" + of.Name, InstanceType: "small"}
	if address != "" {
		metadata.NodeAddresses = []core.NodeAddress{
			{Type: core.NodeInternalIP, Address: address},
			{Type: core.NodeHostName, Address: of.Name},
		}
	}
	return metadata, err
}

func must[T any](value T, err error) T {
	if err != nil {
		klog.Fatal(err)
	}
	return value
}

func main() {
	cloud := folderCloud{folder: os.Args[1]}
	config := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	config.QPS = -1
	client := kubernetes.NewForConfigOrDie(config)
	factory := informers.NewSharedInformerFactory(client, 0)
	nodes := factory.Core().V1().Nodes()
	initializer := must(node.NewCloudNodeController(nodes, client, cloud, period, 1, 1))
	lifecycle := must(nodelifecycle.NewCloudNodeLifecycleController(nodes, client, cloud, period, 1))

	ctx, measured := context.Background(), metrics.NewControllerManagerMetrics("folder")
	factory.Start(ctx.Done())
	go initializer.RunWithContext(ctx, measured)
	lifecycle.Run(ctx, measured)
}
