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

// Catalog holds the CRDs of a cluster. Charts ship many large CRDs and use few, so each version is
// compiled on first use. A Catalog is safe for concurrent use, and nil is an empty one.
type Catalog struct {
	crds map[schema.GroupKind][]*CRD
}

// CRD is one CustomResourceDefinition.
type CRD struct {
	// Kind is the kind that it defines.
	Kind schema.GroupKind
	// Namespaced is its scope.
	Namespaced bool
	// Versions are the served versions.
	Versions []Version
}

// Version is a served version of a CRD.
type Version struct {
	Name       string
	Deprecated bool
	// Compiled returns a Set with this version alone.
	Compiled func() (*Set, error)
	// hasTransitions is false if no rule compares an object with oldSelf.
	hasTransitions func() bool
}

// IsCRD reports whether an object is a CustomResourceDefinition that ReadCRD reads.
func IsCRD(u *unstructured.Unstructured) bool {
	return u.GetKind() == "CustomResourceDefinition" && u.GetAPIVersion() == "apiextensions.k8s.io/v1"
}

// ReadCRD returns nil for an object that is no complete CRD, such as a patch of one. The object
// must not change afterwards.
func ReadCRD(u *unstructured.Unstructured) *CRD {
	spec, _ := u.Object["spec"].(map[string]any)
	versions, _ := spec["versions"].([]any)
	group, _ := spec["group"].(string)
	name, _, _ := unstructured.NestedString(spec, "names", "kind")
	if !IsCRD(u) || group == "" || name == "" || len(versions) == 0 {
		return nil
	}

	crd := &CRD{Kind: schema.GroupKind{Group: group, Kind: name}, Namespaced: spec["scope"] != "Cluster"}
	for _, item := range versions {
		content, _ := item.(map[string]any)
		if served, _ := content["served"].(bool); served {
			version := Version{Compiled: sync.OnceValues(func() (*Set, error) { return crd.compile(content) })}
			version.hasTransitions = sync.OnceValue(func() bool {
				return values.AnyString(content, func(text string) bool { return strings.Contains(text, "oldSelf") })
			})
			version.Name, _ = content["name"].(string)
			version.Deprecated, _ = content["deprecated"].(bool)
			crd.Versions = append(crd.Versions, version)
		}
	}

	return crd
}

func (c *CRD) compile(content map[string]any) (set *Set, err error) {
	defer func() { // The libraries expect a schema that the API server has accepted.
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
	k, err := compile(&crd, &version)
	if err != nil {
		return nil, fmt.Errorf("compile the CRD of %s: %w", c.Kind, err)
	}
	if len(structuralschema.ValidateStructural(nil, k.structural)) == 0 {
		k.partial = &partialRules{fields: map[string]bool{}}
	} else {
		k.rules() // A panic over an invalid schema has to come here, where it is recovered.
	}

	k.namespaced = c.Namespaced
	return &Set{kinds: map[schema.GroupVersionKind]*kind{k.gvk: k}}, nil
}

// Version returns a served version.
func (c *CRD) Version(name string) (Version, bool) {
	i := slices.IndexFunc(c.Versions, func(v Version) bool { return v.Name == name })
	if i < 0 {
		return Version{}, false
	}
	return c.Versions[i], true
}

// NewCatalog collects the CRDs among some objects.
func NewCatalog(objects ...*unstructured.Unstructured) *Catalog {
	c := &Catalog{crds: map[schema.GroupKind][]*CRD{}}
	for _, u := range objects {
		if crd := ReadCRD(u); crd != nil {
			c.crds[crd.Kind] = append(c.crds[crd.Kind], crd)
		}
	}
	return c
}

// Lookup returns the CRDs of a kind. There are several when more than one chart ships it.
func (c *Catalog) Lookup(kind schema.GroupKind) []*CRD {
	if c == nil {
		return nil
	}
	return c.crds[kind]
}

// CheckTransitionRules returns the errors of the rules that compare an object with oldSelf. Of several CRDs
// for one kind any may be the installed one, so an update passes when one of them accepts it.
func (c *Catalog) CheckTransitionRules(ctx context.Context, old, updated *unstructured.Unstructured) []finding.Fault {
	var out []finding.Fault
	gvk := updated.GroupVersionKind()
	for _, crd := range c.Lookup(gvk.GroupKind()) {
		version, served := crd.Version(gvk.Version)
		if !served {
			continue
		}
		if !version.hasTransitions() {
			return nil
		}

		set, err := version.Compiled()
		if err != nil {
			return nil
		}

		out = slices.DeleteFunc(set.Check(ctx, updated, old), func(f finding.Fault) bool { return !f.Transition })
		if len(out) == 0 {
			return nil
		}
	}

	return out
}
