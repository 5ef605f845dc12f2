// Serves the mock CSI driver of Kubernetes' own tests, and prints each request as the official
// bindings decode it. It is a part of this module to share its compiled packages.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"path"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	registration "k8s.io/kubelet/pkg/apis/pluginregistration/v1"
	"k8s.io/kubernetes/test/e2e/storage/drivers/csi-test/mock/service"
)

const name = "mock.test"

type registrar struct {
	registration.UnimplementedRegistrationServer
}

func (registrar) GetInfo(context.Context, *registration.InfoRequest) (*registration.PluginInfo, error) {
	return &registration.PluginInfo{Type: registration.CSIPlugin, Name: name, SupportedVersions: []string{"1.0.0"}}, nil
}

func (registrar) NotifyRegistrationStatus(context.Context, *registration.RegistrationStatus) (*registration.RegistrationStatusResponse, error) {
	return &registration.RegistrationStatusResponse{}, nil
}

func printCall(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	response, err := handle(ctx, request)
	if err == nil {
		fmt.Println(path.Base(info.FullMethod), protojson.MarshalOptions{}.Format(request.(proto.Message)))
	}
	return response, err
}

func main() {
	server := grpc.NewServer(grpc.UnaryInterceptor(printCall))
	registration.RegisterRegistrationServer(server, registrar{})
	csi.RegisterNodeServer(server, service.New(service.Config{
		DriverName: name, AttachLimit: 7, EnableTopology: true, NodeExpansionRequired: true, VolumeMountGroupRequired: true,
	}))
	listener, err := net.Listen("unix", "/var/lib/kubelet/plugins_registry/mock.sock")
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(server.Serve(listener))
}
