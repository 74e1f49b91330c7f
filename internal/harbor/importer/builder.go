package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// builder converts the objects that were read from Harbor to Kubernetes resources, and collects them in its Result.
// An object that cannot be converted does not end the import. It is recorded as omitted, with the reason.
type builder struct {
	Result

	options Options
	// reviewer runs the admission webhook's checks on each generated resource.
	reviewer  *definition.Reviewer
	usedNames nameSet
	// now is the time at which Harbor was read.
	now time.Time
	// contents holds the resources of the Result by kind and name.
	contents map[resourceID]map[string]any

	// projects maps the name of each imported project in Harbor to its Project resource.
	projects   map[string]*v1alpha1.ResourceReference
	registries lazyImports
	groups     lazyImports
}

// lazyImports maps the ID of a Harbor object to a function that imports it on the first call.
// This lets an import of selected projects include only the registries and groups that they use.
type lazyImports map[int64]func() *v1alpha1.ResourceReference

// ensureImported returns a reference to the resource of an object, or nil if the object is unknown or was omitted.
func (l lazyImports) ensureImported(id int64) *v1alpha1.ResourceReference {
	importOnce := l[id]
	if importOnce == nil {
		return nil
	}
	return importOnce()
}

// resourceID identifies a generated resource.
type resourceID struct {
	kind string
	// name is the resource's metadata.name.
	name string
	// specName is the object's name in Harbor. It is empty if it equals name, so that spec.name can be left out.
	specName string
}

func (id resourceID) String() string { return id.kind + " " + id.name }

// reserveName picks an unused resource name that resembles an object's name in Harbor.
func (b *builder) reserveName(kind, harborName string) resourceID {
	return b.reserveNameInProject(kind, nil, harborName)
}

// reserveNameInProject is like reserveName, but puts the Project's name first unless project is nil.
func (b *builder) reserveNameInProject(kind string, project *v1alpha1.ResourceReference, harborName string) resourceID {
	parts := []string{harborName}
	if project != nil {
		parts = []string{project.Name, harborName}
	}

	id := resourceID{kind: kind, name: b.usedNames.reserve(kind, parts...)}
	if id.name != harborName {
		id.specName = harborName
	}

	return id
}

// addResource adds a resource to the result and returns a reference to it. spec is a pointer to the typed spec.
// If admission would reject the resource, addResource records it as omitted and returns nil.
func (b *builder) addResource(ctx context.Context, id resourceID, spec any) *v1alpha1.ResourceReference {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
	if err != nil {
		b.omit(id, err.Error())
		return nil
	}

	resource := &unstructured.Unstructured{Object: map[string]any{"spec": content}}
	resource.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(id.kind))
	resource.SetName(id.name)

	// Admission always sees a namespace, even if the output leaves it open.
	resource.SetNamespace(cmp.Or(b.options.Namespace, "default"))
	if err := b.validate(ctx, id, resource); err != nil {
		b.omit(id, err.Error())
		return nil
	}
	resource.SetNamespace(b.options.Namespace)

	b.Resources = append(b.Resources, resource)
	b.contents[resourceID{kind: id.kind, name: id.name}] = resource.Object
	return &v1alpha1.ResourceReference{Name: id.name}
}

// validate returns an error if admission would reject the resource. Otherwise it records admission's warnings.
func (b *builder) validate(ctx context.Context, id resourceID, resource *unstructured.Unstructured) error {
	// Check the URL first, because a finding would quote it with its credentials. Most kinds have no URL.
	address, _, _ := unstructured.NestedString(resource.Object, "spec", "url")
	if strings.ContainsAny(address, "@?#") {
		return errors.New("its URL contains credentials or a query")
	}

	verdict, err := b.reviewer.Verdict(ctx, resource, nil)
	if err != nil {
		return err
	}

	if verdict.Refused() {
		reasons := make([]string, 0, len(verdict.Faults))
		for _, fault := range verdict.Errors() {
			reasons = append(reasons, fault.Line())
		}
		return errors.New(strings.Join(reasons, "; "))
	}

	for _, warning := range rules.WithReferences(resource, verdict.Faults, b.findResource) {
		b.warn(id, warning.Line())
	}

	return nil
}

// findResource implements rules.Lookup for the resources added so far. They all share one namespace.
func (b *builder) findResource(kind, _, name string) map[string]any {
	return b.contents[resourceID{kind: kind, name: name}]
}

// omit records why a resource is left out of the import.
func (b *builder) omit(id resourceID, reason string) {
	b.Omitted = append(b.Omitted, fmt.Sprintf("%s: %s", id, reason))
}

func (b *builder) warn(id resourceID, message string) {
	b.Warnings = append(b.Warnings, fmt.Sprintf("%s: %s", id, message))
}

// adoptionSpec returns the common fields of the generated specs. With them, the operator adopts the existing object,
// and leaves it in Harbor when the resource is deleted.
func (b *builder) adoptionSpec() v1alpha1.OwnedSpec {
	connectionRef := b.options.Connection
	if connectionRef == nil {
		connectionRef = &v1alpha1.HarborConnectionReference{Name: ConnectionName}
	}

	spec := v1alpha1.OwnedSpec{CreationPolicy: v1alpha1.CreationAdopt,
		DeletionPolicy:      v1alpha1.DeletionOrphan,
		HarborConnectionRef: connectionRef}
	return spec
}

// addConnection generates a HarborConnection for the imported Harbor, unless the options name an existing connection.
func (b *builder) addConnection(ctx context.Context) {
	if b.options.Connection != nil {
		return
	}

	credentials := &v1alpha1.Credentials{
		PasswordSecretRef: v1alpha1.SecretReference{Name: SecretName, Key: SecretKey},
	}
	if b.options.Bearer {
		credentials.Type = v1alpha1.CredentialsBearer
	} else {
		credentials.Username = b.options.Username
	}

	spec := &v1alpha1.HarborConnectionSpec{
		BaseURL:     strings.TrimRight(b.options.URL, "/"),
		CABundle:    b.options.CABundle,
		Credentials: credentials,
	}
	if b.options.Headers != "" {
		spec.HeadersSecretRef = &v1alpha1.SecretReference{Name: SecretName, Key: HeadersKey}
	}

	b.addResource(ctx, b.reserveName("HarborConnection", ConnectionName), spec)
}

// nilIfZero returns a pointer to the value, or nil for a zero value, which keeps an optional field out of the output.
func nilIfZero[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}
