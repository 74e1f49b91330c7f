package definition

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Catalog holds the CRDs of a cluster, so that custom resources can be checked against them.
// Charts ship many large CRDs and use few of them, so each version is compiled on first use.
// A Catalog is safe for concurrent use. A nil Catalog is empty.
type Catalog struct {
	crds map[schema.GroupKind][]*CRD
}

// CRD holds the parts of a CustomResourceDefinition that are needed to check its resources.
type CRD struct {
	// Kind is the kind that the CRD defines.
	Kind schema.GroupKind
	// Namespaced is false if the kind is cluster-scoped.
	Namespaced bool
	// Versions lists the served versions.
	Versions []Version
}

// Version is a served version of a CRD.
type Version struct {
	// Name is the version without the group, such as "v1".
	Name string
	// Deprecated is true if the CRD marks the version as deprecated.
	Deprecated bool
	// Compiled returns a Set that validates only this version. The result of the first call is cached.
	Compiled func() (*Set, error)

	// mentionsOldSelf is a cheap test for transition rules, which avoids compiling a schema that has none.
	mentionsOldSelf func() bool
}

// NewCatalog returns a Catalog of the CRDs among the objects. Other objects are ignored.
func NewCatalog(objects ...*unstructured.Unstructured) *Catalog {
	crds := map[schema.GroupKind][]*CRD{}
	for _, obj := range objects {
		if crd := ReadCRD(obj); crd != nil {
			crds[crd.Kind] = append(crds[crd.Kind], crd)
		}
	}
	return &Catalog{crds: crds}
}

// Lookup returns the CRDs of a kind. There are several if more than one chart ships the kind.
func (c *Catalog) Lookup(kind schema.GroupKind) []*CRD {
	if c == nil {
		return nil
	}
	return c.crds[kind]
}

// CheckTransitionRules checks an update against the CEL rules that refer to the old object, such as "self == oldSelf".
// If a kind has several CRDs, any of them may be installed, so the update passes when one CRD accepts it.
func (c *Catalog) CheckTransitionRules(ctx context.Context, old, updated *unstructured.Unstructured) []finding.Fault {
	gvk := updated.GroupVersionKind()

	var faults []finding.Fault
	for _, crd := range c.Lookup(gvk.GroupKind()) {
		version, served := crd.Version(gvk.Version)
		if !served {
			continue
		}
		if !version.mentionsOldSelf() {
			return nil
		}

		set, err := version.Compiled()
		if err != nil {
			return nil // A CRD that does not compile cannot show that the update is refused.
		}

		allFaults := set.Check(ctx, updated, old)
		faults = slices.DeleteFunc(allFaults, func(f finding.Fault) bool { return !f.Transition })
		if len(faults) == 0 {
			return nil
		}
	}

	return faults
}

// IsCRD reports whether an object is a CustomResourceDefinition in the API version that ReadCRD supports.
func IsCRD(obj *unstructured.Unstructured) bool {
	return obj.GetKind() == "CustomResourceDefinition" && obj.GetAPIVersion() == "apiextensions.k8s.io/v1"
}

// ReadCRD reads a CRD from its manifest. The schemas are compiled later, so the manifest must not change afterwards.
// It returns nil for other kinds and for an incomplete CRD, such as a patch.
func ReadCRD(manifest *unstructured.Unstructured) *CRD {
	if !IsCRD(manifest) {
		return nil
	}

	spec, _ := manifest.Object["spec"].(map[string]any)
	group := values.StringAt(spec, "group")
	kindName := values.StringAt(spec, "names", "kind")
	versions := values.MapsAt(spec, "versions")
	if group == "" || kindName == "" || len(versions) == 0 {
		return nil
	}

	crd := &CRD{Kind: schema.GroupKind{Group: group, Kind: kindName}, Namespaced: spec["scope"] != "Cluster"}
	for _, version := range versions {
		if version["served"] == true {
			crd.Versions = append(crd.Versions, crd.readVersion(version))
		}
	}
	return crd
}

// Version returns the version with the given name, or false if the CRD does not serve it.
func (c *CRD) Version(name string) (Version, bool) {
	for _, version := range c.Versions {
		if version.Name == name {
			return version, true
		}
	}
	return Version{}, false
}

// readVersion reads one item of spec.versions, and defers all work on its schema.
func (c *CRD) readVersion(content map[string]any) Version {
	return Version{
		Name:       values.StringAt(content, "name"),
		Deprecated: content["deprecated"] == true,
		Compiled:   sync.OnceValues(func() (*Set, error) { return c.compileVersion(content) }),
		mentionsOldSelf: sync.OnceValue(func() bool {
			return values.AnyString(content, func(text string) bool { return strings.Contains(text, "oldSelf") })
		}),
	}
}

// compileVersion builds the validators for one item of spec.versions.
func (c *CRD) compileVersion(content map[string]any) (set *Set, err error) {
	// Kubernetes' libraries expect a schema that the API server has accepted, and may panic on any other.
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("compile the CRD of %s: %v", c.Kind, cause)
		}
	}()

	var version apiextensionsv1.CustomResourceDefinitionVersion
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &version); err != nil {
		return nil, fmt.Errorf("read the CRD of %s: %w", c.Kind, err)
	}

	var crd apiextensionsv1.CustomResourceDefinition
	crd.Spec.Group = c.Kind.Group
	crd.Spec.Names.Kind = c.Kind.Kind
	compiled, err := compile(&crd, &version)
	if err != nil {
		return nil, fmt.Errorf("compile the CRD of %s: %w", c.Kind, err)
	}
	compiled.namespaced = c.Namespaced

	// The CEL rules of a valid schema are compiled as objects need them. The rules of an invalid schema are compiled
	// here, where a panic is recovered.
	schemaErrs := structuralschema.ValidateStructural(nil, compiled.structural)
	if len(schemaErrs) == 0 {
		compiled.partial = &partialRules{usedFields: map[string]bool{}}
	} else {
		compiled.rules()
	}

	return &Set{kinds: map[schema.GroupVersionKind]*kind{compiled.gvk: compiled}}, nil
}
