package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// builder turns Harbor's objects into resources.
type builder struct {
	Result

	options  Options
	reviewer *definition.Reviewer
	names    names
	// projects are the imported ones by their names in Harbor.
	projects           map[string]*v1alpha1.ResourceReference
	registries, groups onDemand
}

// onDemand imports an object, by its id, when something first refers to it.
type onDemand map[int64]func() *v1alpha1.ResourceReference

// reference is nil for an object that is not imported.
func (d onDemand) reference(id int64) *v1alpha1.ResourceReference {
	if add := d[id]; add != nil {
		return add()
	}
	return nil
}

// identity names a resource.
type identity struct {
	kind, name string
	// specName is the name in Harbor where it differs from the resource's.
	specName string
}

func (id identity) String() string { return id.kind + " " + id.name }

// identify names the resource for an object of a project, or of all of Harbor if project is nil.
func (b *builder) identify(kind string, project *v1alpha1.ResourceReference, harborName string) identity {
	parts := []string{harborName}
	if project != nil {
		parts = []string{project.Name, harborName}
	}
	id := identity{kind: kind, name: b.names.claim(kind, parts...)}
	if id.name != harborName {
		id.specName = harborName
	}
	return id
}

// add appends a resource, given a pointer to its spec. One that admission would reject is omitted, and add returns nil.
func (b *builder) add(ctx context.Context, id identity, spec any) *v1alpha1.ResourceReference {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
	u := &unstructured.Unstructured{Object: map[string]any{"spec": content}}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(id.kind))
	u.SetName(id.name)
	u.SetNamespace(cmp.Or(b.options.Namespace, "default"))
	if err == nil {
		err = b.admit(ctx, id, u)
	}
	if err != nil {
		b.omit(id, err.Error())
		return nil
	}

	u.SetNamespace(b.options.Namespace)
	b.Resources = append(b.Resources, u)
	return &v1alpha1.ResourceReference{Name: id.name}
}

func (b *builder) admit(ctx context.Context, id identity, u *unstructured.Unstructured) error {
	if address, _, _ := unstructured.NestedString(u.Object, "spec", "url"); strings.ContainsAny(address, "@?#") {
		return errors.New("its URL contains credentials or a query") // A finding would quote it.
	}

	verdict, err := b.reviewer.Verdict(ctx, u, nil)
	if err != nil {
		return err
	}
	if verdict.Refused() {
		lines := make([]string, 0, len(verdict.Faults))
		for _, f := range verdict.Errors() {
			lines = append(lines, f.Line())
		}
		return errors.New(strings.Join(lines, "; "))
	}

	for _, f := range rules.WithReferences(u, verdict.Faults, b.imported) {
		b.warn(id, f.Line())
	}

	return nil
}

// imported returns a resource that was added before, or nil.
func (b *builder) imported(kind, _, name string) map[string]any {
	for _, u := range slices.Backward(b.Resources) {
		if u.GetKind() == kind && u.GetName() == name {
			return u.Object
		}
	}
	return nil
}

func (b *builder) omit(id identity, why string) {
	b.Omitted = append(b.Omitted, fmt.Sprintf("%s: %s", id, why))
}

func (b *builder) warn(id identity, what string) {
	b.Warnings = append(b.Warnings, fmt.Sprintf("%s: %s", id, what))
}

// adopting is the part of every spec that adopts the object and leaves it in Harbor on deletion.
func (b *builder) adopting() v1alpha1.OwnedSpec {
	spec := v1alpha1.OwnedSpec{CreationPolicy: v1alpha1.CreationAdopt}
	spec.DeletionPolicy = v1alpha1.DeletionOrphan
	spec.HarborConnectionRef = cmp.Or(b.options.Connection, &v1alpha1.HarborConnectionReference{Name: ConnectionName})
	return spec
}

func (b *builder) addConnection(ctx context.Context) {
	if b.options.Connection != nil {
		return
	}

	spec := &v1alpha1.HarborConnectionSpec{
		BaseURL:  strings.TrimRight(b.options.URL, "/"),
		CABundle: b.options.CABundle,
		Credentials: &v1alpha1.Credentials{
			Username:          b.options.Username,
			PasswordSecretRef: v1alpha1.SecretReference{Name: SecretName, Key: SecretKey},
		},
	}
	if b.options.Bearer {
		spec.Credentials.Type = v1alpha1.CredentialsBearer
		spec.Credentials.Username = ""
	}
	if b.options.Headers != "" {
		spec.HeadersSecretRef = &v1alpha1.SecretReference{Name: SecretName, Key: HeadersKey}
	}

	b.add(ctx, b.identify("HarborConnection", nil, ConnectionName), spec)
}

// unlessZero returns nil for a zero value, which keeps the field out of the output.
func unlessZero[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}
