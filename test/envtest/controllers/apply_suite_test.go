// The suite in the files apply_* holds internal/runtime/apply to a real API server: what server-side apply does with ownership, nulls,
// conflicts and preconditions is decided there and nowhere else.

package controllers_test

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const fieldManager = "gitlabcore-controller"

// suiteDefinition returns a definition in a group of the suite's own.
func suiteDefinition(kind, plural string, scope apiextensionsv1.ResourceScope) *apiextensionsv1.CustomResourceDefinition {
	anything := true
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: plural + ".suite.portcullis.dev"},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: "suite.portcullis.dev",
			Scope: scope,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, ListKind: kind + "List", Plural: plural, Singular: plural[:len(plural)-1]},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
					Type: "object", XPreserveUnknownFields: &anything,
				}},
			}},
		},
	}
}

// appliedRelease is one owner in a namespace of its own, with an engine to apply for it.
type appliedRelease struct {
	owner  apply.Owner
	engine *apply.Engine
}

// newRelease makes a namespace and an owner in it. The owner is a ConfigMap, since the engine knows no kind of ours.
func newRelease(ctx context.Context, c client.Client) appliedRelease {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "apply-"}}
	Expect(live.Create(ctx, namespace)).To(Succeed())
	return ownerIn(ctx, c, namespace.Name, "acme", "gitlabcore")
}

// ownerIn makes an owner of a release kind in a namespace.
func ownerIn(ctx context.Context, c client.Client, namespace, name, kind string) appliedRelease {
	owner := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: kind + "-" + name}}
	Expect(live.Create(ctx, owner)).To(Succeed())
	return appliedRelease{
		owner: apply.Owner{
			Release: object.ReleaseKey{Name: name, Namespace: namespace, Kind: kind},
			Object:  owner,
			GVK:     corev1.SchemeGroupVersion.WithKind("ConfigMap"),
		},
		engine: &apply.Engine{Client: c, Manager: fieldManager},
	}
}

func (r appliedRelease) namespace() string { return r.owner.Release.Namespace }

// apply applies manifests and returns what became of them.
func (r appliedRelease) apply(ctx context.Context, manifests ...string) apply.ChangeSet {
	return r.engine.Apply(ctx, r.owner, decode(manifests...), apply.Options{})
}

// mustApply applies manifests that have to succeed.
func (r appliedRelease) mustApply(ctx context.Context, manifests ...string) apply.ChangeSet {
	GinkgoHelper()
	changes := r.apply(ctx, manifests...)
	Expect(changes.Failed()).To(BeEmpty())
	return changes
}

// decode reads manifests as a render hands them over.
func decode(manifests ...string) []*unstructured.Unstructured {
	GinkgoHelper()
	var out []*unstructured.Unstructured
	for _, manifest := range manifests {
		out = append(out, testfile.Object(GinkgoTB(), manifest))
	}
	return out
}

// configMap is a manifest without a namespace, as some charts write them.
func configMap(name, value string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {key: %q}}", name, value)
}

// fetch reads an object of a kind, nil when it is not there.
func fetch(ctx context.Context, apiVersion, kind, namespace, name string) *unstructured.Unstructured {
	GinkgoHelper()
	u := &unstructured.Unstructured{}
	u.SetAPIVersion(apiVersion)
	u.SetKind(kind)
	err := live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, u)
	if client.IgnoreNotFound(err) == nil && err != nil {
		return nil
	}
	Expect(err).NotTo(HaveOccurred())
	return u
}

// actions prints a change set as "action Kind/name" lines.
func actions(changes apply.ChangeSet) []string {
	var out []string
	for _, c := range changes {
		out = append(out, fmt.Sprintf("%s %s/%s", c.Action, c.Ref.GVK.Kind, c.Ref.Name))
	}
	return out
}
