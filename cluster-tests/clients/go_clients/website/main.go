// Command website is the controller of `shoal controller new`, written with controller-runtime, for
// cluster-tests/bench/controller. It reads from caches, writes only differences, has no rate limit,
// and does not wait for a leader election.
//
//	KUBECONFIG=... website [-workers 16] [-metrics 127.0.0.1:8080]
package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

type reconciler struct{ client.Client }

// ensure creates a child, or updates it if `change` makes a difference.
func (r reconciler) ensure(ctx context.Context, site *Website, child client.Object, change func()) error {
	child.SetNamespace(site.Namespace)
	child.SetName(site.Name)
	_, err := ctrl.CreateOrUpdate(ctx, r, child, func() error {
		change()
		return ctrl.SetControllerReference(site, child, r.Scheme())
	})
	return err
}

// setServers keeps the defaults that the server has added, so that they cause no update.
func setServers(spec *appsv1.DeploymentSpec, site *Website, labels map[string]string) {
	spec.Replicas = &site.Spec.Replicas
	spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	spec.Template.Labels = labels
	pod := &spec.Template.Spec
	if len(pod.Containers) == 0 {
		page := &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: site.Name}}
		pod.Volumes = []corev1.Volume{{Name: "html", VolumeSource: corev1.VolumeSource{ConfigMap: page}}}
		pod.Containers = []corev1.Container{{Name: "server",
			VolumeMounts: []corev1.VolumeMount{{Name: "html", MountPath: "/usr/share/nginx/html"}}}}
	}
	pod.Containers[0].Image = site.Spec.Image
}

func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	site := &Website{}
	if err := r.Get(ctx, request.NamespacedName, site); err != nil || site.DeletionTimestamp != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	labels := map[string]string{"example.com/website": site.Name}
	page, servers, service := &corev1.ConfigMap{}, &appsv1.Deployment{}, &corev1.Service{}
	err := r.ensure(ctx, site, page, func() { page.Data = map[string]string{"index.html": site.Spec.HTML} })
	if err == nil {
		err = r.ensure(ctx, site, servers, func() { setServers(&servers.Spec, site, labels) })
	}
	if err == nil {
		err = r.ensure(ctx, site, service, func() {
			service.Spec.Selector = labels
			if len(service.Spec.Ports) == 0 {
				service.Spec.Ports = []corev1.ServicePort{{Port: 80}}
			}
		})
	}
	status := WebsiteStatus{servers.Status.ReadyReplicas, "http://" + site.Name + "." + site.Namespace + ".svc"}
	if err != nil || site.Status == status {
		return ctrl.Result{}, err
	}
	// A patch cannot conflict if the cache is behind.
	patch := client.MergeFrom(site.DeepCopyObject().(*Website))
	site.Status = status
	return ctrl.Result{}, r.Status().Patch(ctx, site, patch)
}

func run(workers int, metrics string) error {
	config, err := ctrl.GetConfig()
	if err != nil {
		return err
	}
	config.QPS = -1
	scheme := runtime.NewScheme()
	addWebsites(scheme)
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return err
	}
	manager, err := ctrl.NewManager(config, ctrl.Options{Scheme: scheme, Metrics: metricsserver.Options{BindAddress: metrics}})
	if err != nil {
		return err
	}
	err = ctrl.NewControllerManagedBy(manager).For(&Website{}).
		Owns(&corev1.ConfigMap{}).Owns(&appsv1.Deployment{}).Owns(&corev1.Service{}).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(reconciler{manager.GetClient()})
	if err != nil {
		return err
	}
	return manager.Start(ctrl.SetupSignalHandler())
}

func main() {
	workers := flag.Int("workers", 16, "the number of concurrent reconciles")
	metrics := flag.String("metrics", "0", "the address that serves /metrics")
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	if err := run(*workers, *metrics); err != nil {
		fmt.Fprintln(os.Stderr, "website:", err)
		os.Exit(1)
	}
}
