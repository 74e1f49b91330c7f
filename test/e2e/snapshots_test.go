//go:build e2e

package e2e

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// This file takes snapshots of a namespace, by which the specs show that a step restarts no pod and loses no data.

// podTemplates returns the pod template of each workload, by name and UID. While they are equal, nothing restarts.
func podTemplates(ctx context.Context, ns string) map[string]corev1.PodTemplateSpec {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	Expect(cluster.List(ctx, &deployments, client.InNamespace(ns))).To(Succeed())
	Expect(cluster.List(ctx, &sets, client.InNamespace(ns))).To(Succeed())

	templates := map[string]corev1.PodTemplateSpec{}
	for _, deployment := range deployments.Items {
		// The stand-in's toolbox has the checksum of a generated token, which changes with each render.
		delete(deployment.Spec.Template.Annotations, "checksum/token")
		templates[deployment.Name+" "+string(deployment.UID)] = deployment.Spec.Template
	}
	for _, set := range sets.Items {
		templates[set.Name+" "+string(set.UID)] = set.Spec.Template
	}
	Expect(templates).NotTo(BeEmpty())
	return templates
}

// secretDigests returns the digest of each value by SECRET/KEY, without the records of Helm and of the operator.
func secretDigests(ctx context.Context, ns string) map[string]string {
	GinkgoHelper()
	var secrets corev1.SecretList
	Expect(cluster.List(ctx, &secrets, client.InNamespace(ns))).To(Succeed())

	digests := map[string]string{}
	for _, secret := range secrets.Items {
		if secret.Labels["owner"] == "helm" || secret.Labels["operator.gitlab.com/record-of"] != "" {
			continue
		}
		for key, value := range secret.Data {
			digests[secret.Name+"/"+key] = fmt.Sprintf("%x", sha256.Sum256(value))
		}
	}
	return digests
}

// storedData returns the digests of the Secrets and the identity of each PersistentVolumeClaim.
func storedData(ctx context.Context, ns string) map[string]string {
	GinkgoHelper()
	var claims corev1.PersistentVolumeClaimList
	Expect(cluster.List(ctx, &claims, client.InNamespace(ns))).To(Succeed())
	Expect(claims.Items).NotTo(BeEmpty())

	data := secretDigests(ctx, ns)
	for _, claim := range claims.Items {
		data["claim "+claim.Name] = fmt.Sprint(claim.UID, claim.DeletionTimestamp)
	}
	return data
}

// expectEntriesKept expects a later snapshot to have each entry of an earlier one. It may have more.
func expectEntriesKept(before, after map[string]string) {
	GinkgoHelper()
	for key, digest := range before {
		Expect(after).To(HaveKeyWithValue(key, digest), "%s was changed or deleted", key)
	}
}

// lossMonitor notices if a GitLab loses its Ingress route, a Secret or a claim.
type lossMonitor struct {
	ns         string
	routeError <-chan error
	data       map[string]string
}

// monitorLosses takes the first snapshot, and polls the route until the spec ends.
func monitorLosses(ctx context.Context, ns string) *lossMonitor {
	GinkgoHelper()
	return &lossMonitor{ns: ns, routeError: watchRoute(ctx, ns), data: storedData(ctx, ns)}
}

// expectNothingLost expects that the route never broke, and that all data of the last snapshot is still there.
func (m *lossMonitor) expectNothingLost(ctx context.Context) {
	GinkgoHelper()
	Expect(checkRoute(ctx, m.ns)).To(Succeed())
	Expect(m.routeError).NotTo(Receive(), "the route was broken for a while")

	current := storedData(ctx, m.ns)
	expectEntriesKept(m.data, current)
	m.data = current
}

// expectSameCoreAt expects that the GitLabCore with a UID is Ready at a version and has lost nothing, and returns it.
func (m *lossMonitor) expectSameCoreAt(ctx context.Context, uid types.UID, version string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	core := expectReadyAt(ctx, m.ns, "instance", version)
	Expect(core.UID).To(Equal(uid), "the GitLabCore was re-created")
	Expect(core.DeletionTimestamp).To(BeNil(), "the GitLabCore is being deleted")
	m.expectNothingLost(ctx)
	return core
}

// watchRoute polls the route until the spec ends, and sends the first failure.
func watchRoute(ctx context.Context, ns string) <-chan error {
	lost := make(chan error, 1)
	go func() {
		for ; ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
			if err := checkRoute(ctx, ns); err != nil {
				lost <- err
				return
			}
		}
	}()
	return lost
}

var errNoRoute = errors.New("no Ingress serves gitlab.example.com")

// checkRoute fails unless an Ingress sends the hostname to a Service that exists.
func checkRoute(ctx context.Context, ns string) error {
	var list networkingv1.IngressList
	if err := cluster.List(ctx, &list, client.InNamespace(ns)); err != nil {
		return err
	}
	for _, ingress := range list.Items {
		for _, rule := range ingress.Spec.Rules {
			if rule.Host == "gitlab.example.com" && rule.HTTP != nil {
				backend := client.ObjectKey{Namespace: ns, Name: rule.HTTP.Paths[0].Backend.Service.Name}
				return cluster.Get(ctx, backend, &corev1.Service{})
			}
		}
	}
	return errNoRoute
}
