package lifecycle

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// reference is a reference to another resource, whose Harbor id was taken from that resource's status.
type reference struct {
	Parent

	// field is the path of the reference, such as "spec.projectRef".
	field string
	// key identifies the referenced resource.
	key wake.Key
}

// Verify asks Harbor whether each referenced id still belongs to the object of the referenced resource.
// It must succeed before any write: a restored Harbor reuses ids, so a stale id could point at another team's
// project. Once it has succeeded, further calls in the same reconcile make no requests.
func (r *References) Verify(ctx context.Context) outcome.Outcome {
	for _, ref := range r.unverified {
		if result := r.verifyReference(ctx, ref); result.Stops() {
			return result
		}
	}

	r.unverified = nil
	return outcome.Continue{}
}

// verifyReference waits for the referenced resource if its object was deleted or replaced in Harbor.
func (r *References) verifyReference(ctx context.Context, ref reference) outcome.Outcome {
	id := ref.Into.GetRemoteID()
	fingerprint, err := ref.Identify(ctx, id)
	isMissing := harborclient.Is(err, harborclient.NotFound)
	if err != nil && !isMissing {
		return connection.Outcome(err)
	}

	isReplaced := differ(fingerprint, ownershipOf(ref.Into).Fingerprint)
	if !isMissing && !isReplaced {
		return outcome.Continue{}
	}

	// Without drift detection, the referenced resource would never notice that its id is stale.
	r.settings.Wake.Enqueue(ref.key)

	message := fmt.Sprintf("%s: id %s in Harbor is no longer the object of %s %s/%s; waiting for that resource",
		ref.field, id, ref.Kind, ref.key.Namespace, ref.key.Name)
	return outcome.Wait{Reason: v1alpha1.ReasonDependencyNotReady, After: reconciler.Interval, Message: message}
}

// Project is a Harbor project that a resource refers to.
type Project struct {
	// ID is the id in Harbor. During a deletion, it is empty if the project no longer exists.
	ID string
	// Name is the name in Harbor, which can differ from the name of the resource.
	Name string
	// Resource is the Project resource that manages the project. It is nil during a deletion.
	Resource *v1alpha1.Project

	// fingerprint is the creation time, which tells the project from another project with the same id.
	fingerprint string
	// repositories is the number of repositories. It is known only during a deletion.
	repositories int64
}

// Fingerprint returns the project's creation time. It is empty for a project that exists only in a plan.
func (p Project) Fingerprint() string { return p.fingerprint }

// Project resolves a reference to a Project from that resource's status. Verify later confirms the id with Harbor.
func (r *References) Project(
	ctx context.Context, field string, ref v1alpha1.ResourceReference, reach Reach,
) (Project, outcome.Outcome) {
	// During a deletion the Project may be gone, so the project has already been read from Harbor.
	if r.deleting {
		return r.project, outcome.Continue{}
	}

	resource := &v1alpha1.Project{}
	id, result := r.Remote(ctx, field, ref, Parent{
		Kind:  "Project",
		Into:  resource,
		Reach: reach,
		Identify: func(ctx context.Context, id string) (string, error) {
			return r.identifyProject(ctx, resource.HarborName(), id)
		},
	})

	project := Project{
		ID:          id,
		Name:        resource.HarborName(),
		Resource:    resource,
		fingerprint: ownershipOf(resource).Fingerprint,
	}
	if r.contained {
		r.project = project
	}

	return project, result
}

// identifyProject returns the fingerprint of the named project, or NotFound if that project has another id.
func (r *References) identifyProject(ctx context.Context, name, id string) (fingerprint string, err error) {
	live, err := readProject(ctx, r.harbor.Client, name)
	if err == nil && live.ID != id {
		return "", harborclient.Missing("/projects/" + id)
	}

	// The status of the Project may not have a fingerprint yet.
	if r.contained && r.project.fingerprint == "" {
		r.project.fingerprint = live.fingerprint
	}

	return live.fingerprint, err
}

// projectGone reports whether the object belongs to a project that no longer exists in Harbor.
func (r *References) projectGone() bool { return r.contained && r.project.ID == "" }

// readProject reads a project from Harbor by its name.
func readProject(ctx context.Context, harbor *harborclient.Client, name string) (Project, error) {
	var live struct {
		ID           int64     `json:"project_id"`
		Created      time.Time `json:"creation_time"`
		Repositories int64     `json:"repo_count"`
	}
	err := harbor.GetProject(ctx, name, &live)

	return Project{
		ID:           strconv.FormatInt(live.ID, 10),
		Name:         name,
		fingerprint:  CreationFingerprint(live.Created),
		repositories: live.Repositories,
	}, err
}
