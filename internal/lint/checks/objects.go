package checks

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// checkRenderedObjects validates the output of each chart against the rest of its cluster: custom resources against
// their CRDs, and pods against the Pod Security labels of their Namespace.
func checkRenderedObjects(ctx context.Context, cluster *lint.Cluster) error {
	validator := &objectValidator{cache: cluster.Cache, flux: cluster.Flux}

	err := cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		release := entry.Release
		server := cluster.APIServerOfRelease(entry)
		validate := func(obj *unstructured.Unstructured) []objectcheck.Problem {
			return validator.validateRendered(ctx, entry, server, obj)
		}
		faults := release.Check.CheckObjects(ctx, release.Tools, *release.Rendered, validate)

		// A chart can pick an API version from its capabilities, and the real cluster may have more than we assumed.
		reason := finding.Because("the chart may choose another one given --api-versions")
		faults = finding.Soften(faults, reason, func(fault finding.Fault) bool {
			return fault.Code == finding.APINotServed && cluster.Assumed
		})

		entry.AddRendered(faults...)
	})

	return errors.Join(err, validator.schemaError())
}

// objectValidator validates objects as their API server would, and skips those that have passed before.
// It is safe for concurrent use.
type objectValidator struct {
	cache           *memo.Cache
	flux            flux.Version
	lastSchemaError atomic.Pointer[error]
}

// validationRequest is an object with the facts about its destination that the validation depends on.
type validationRequest struct {
	object *unstructured.Unstructured
	server *lint.APIServer
	// defaultNamespace is used if the object has no namespace of its own.
	defaultNamespace string
	// target has the Kubernetes version, and the method by which the object is applied.
	target objectcheck.Target
}

func (r validationRequest) namespaceLabels() map[string]string {
	return r.server.NamespaceLabels(lint.NamespaceOf(r.object, r.defaultNamespace))
}

// validateRendered returns the problems of a rendered object that depend on its cluster.
func (v *objectValidator) validateRendered(
	ctx context.Context,
	entry *lint.Entry,
	server *lint.APIServer,
	obj *unstructured.Unstructured,
) []objectcheck.Problem {
	// The check of an operator resource already covers the operator resources that it renders.
	if repo.IsOperatorResource(obj) && repo.IsOperatorResource(&entry.Document.Unstructured) {
		return nil
	}

	request := validationRequest{
		object:           obj,
		server:           server,
		defaultNamespace: lint.Object{Unstructured: obj, Entry: entry, Rendered: true}.AppliedNamespace(),
		target:           entry.Release.Check.ObjectTarget(),
	}

	// For a built-in kind, running the check is faster than computing its cache key.
	if objectcheck.IsBuiltIn(obj.GroupVersionKind()) {
		return objectcheck.CheckPodSecurity(obj, request.namespaceLabels(), request.target)
	}

	// The checks that need no cluster ran when the chart was rendered.
	noStandaloneChecks := func() []objectcheck.Problem { return nil }
	return v.validate(ctx, request, "rendered", noStandaloneChecks)
}

// validateManifest returns all problems of an object that is written in the repository.
func (v *objectValidator) validateManifest(ctx context.Context, request validationRequest) []objectcheck.Problem {
	return v.validate(ctx, request, "manifest", func() []objectcheck.Problem {
		return slices.Concat(
			objectcheck.CheckAPIServed(request.object, request.target),
			objectcheck.Check(ctx, request.object, request.target),
			objectcheck.CheckKubeletRules(request.object, request.target),
		)
	})
}

// validate runs standaloneChecks, which need no other objects, and then checks the object against its Namespace or
// its CRD. The name identifies standaloneChecks in the cache.
func (v *objectValidator) validate(
	ctx context.Context,
	request validationRequest,
	name string,
	standaloneChecks func() []objectcheck.Problem,
) []objectcheck.Problem {
	obj := request.object
	target := request.target

	if objectcheck.IsBuiltIn(obj.GroupVersionKind()) {
		labels := request.namespaceLabels()
		cacheKey := memo.Sum(name, obj.Object, target, labels)
		return v.runUnlessPassed(ctx, cacheKey, func() []objectcheck.Problem {
			return slices.Concat(standaloneChecks(), objectcheck.CheckPodSecurity(obj, labels, target))
		})
	}

	crdSchema, err := request.server.Schema(obj)
	if err != nil {
		v.lastSchemaError.Store(&err)
	}
	crdSchema = crdSchema.ForFlux(v.flux)

	cacheKey := memo.Sum(name, obj.Object, target, crdSchema.Digest())
	return v.runUnlessPassed(ctx, cacheKey, func() []objectcheck.Problem {
		return slices.Concat(standaloneChecks(), objectcheck.CheckCustom(ctx, obj, crdSchema.Schema, target))
	})
}

// runUnlessPassed runs a check, unless the cache says that it found no problem before.
func (v *objectValidator) runUnlessPassed(
	ctx context.Context,
	cacheKey memo.Digest,
	check func() []objectcheck.Problem,
) []objectcheck.Problem {
	var problems []objectcheck.Problem
	v.cache.Holds(cacheKey, func() bool {
		problems = check()
		return len(problems) == 0 && ctx.Err() == nil
	})

	return problems
}

// schemaError returns the last error in loading the schema of an object, or nil.
func (v *objectValidator) schemaError() error {
	if err := v.lastSchemaError.Load(); err != nil {
		return *err
	}
	return nil
}
