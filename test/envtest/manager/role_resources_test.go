//go:build bridge

package manager_test

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

const (
	instanceName, plain, siphon, orbit = "instance", "plain", "events", "graph"
	// hookJob is a hook of the instance that no chart deletes.
	hookJob = "instance-check"
	shell   = "instance-gitlab-shell"
)

func named(name string) client.ObjectKey { return client.ObjectKey{Namespace: place, Name: name} }

func meta(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: place, Name: name} }

// sources are the objects the instance takes its version and some of its values from.
func sources() (*corev1.ConfigMap, *corev1.Secret) {
	versions, more := &corev1.ConfigMap{ObjectMeta: meta("versions")}, &corev1.Secret{ObjectMeta: meta("more")}
	for _, o := range []client.Object{versions, more} {
		o.SetLabels(map[string]string{object.LabelConfigSource: "true"})
		o.SetAnnotations(map[string]string{object.AnnotationConfigSource: "true"})
	}
	versions.Data = map[string]string{"chart": "10.5.0"}
	more.StringData = map[string]string{"values.yaml": "global: {hosts: {https: true}}\n"}
	return versions, more
}

// newCore is an instance with everything its chart brings by default, a GitLabSecrets among it, and a GatewayClass and a
// hook of its own.
func newCore() *v2alpha1.GitLabCore {
	return build.GitLabCore(build.WithClickHouse, func(c *v2alpha1.GitLabCore) {
		c.ObjectMeta = meta(instanceName)
		c.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, VersionRef: &v2alpha1.VersionReference{
			Kind: v2alpha1.VersionReferenceConfigMap, Name: "versions", Key: "chart",
		}}
		c.Spec.Networking = &v2alpha1.Networking{EnvoyGatewayController: &v2alpha1.EnvoyGatewayController{ControllerName: "gateway.example.com/shared"}}
		c.Spec.Chart = &v2alpha1.Chart{
			ValuesFrom: []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceSecret, Name: "more"}},
			Values: build.Values(`{"extraResources":[{"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"` + hookJob + `","annotations":{"helm.sh/hook":"pre-install"}},
				"spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"check","image":"registry.example.com/check:1"}]}}}}]}`),
		}
	})
}

// newPlain is an instance without a networking mode, whose Secrets the Job of an older chart makes.
func newPlain() *v2alpha1.GitLabCore {
	core := newCore()
	core.Name, core.Spec.Version = plain, v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.1"}
	core.Spec.Networking, core.Spec.Chart = nil, nil
	core.Spec.PostgreSQL.Host = "postgresql-plain"
	return core
}

func newSiphon() *v2alpha1.Siphon {
	return build.Siphon(func(s *v2alpha1.Siphon) { s.Namespace, s.Spec.GitLabRef.Name = place, instanceName })
}

func newOrbit() *v2alpha1.Orbit {
	return build.Orbit(func(o *v2alpha1.Orbit) { o.Namespace, o.Spec.GitLabRef.Name = place, instanceName })
}
