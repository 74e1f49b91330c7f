package lifecycle

import (
	"cmp"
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

// Project is a referenced project in Harbor.
type Project struct {
	// ID is empty while a resource is deleted whose project is gone.
	ID string
	// Name is the name in Harbor.
	Name string
	// Resource is the Project that manages it.
	Resource *v1alpha1.Project

	fingerprint string
	// repositories is known only while a resource is deleted.
	repositories int64
}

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

// Project resolves a reference to a Project.
func (r *References) Project(
	ctx context.Context,
	field string,
	ref v1alpha1.ResourceReference,
	reach Reach,
) (Project, outcome.Outcome) {
	resource := &v1alpha1.Project{}
	if r.deleting {
		return r.project, outcome.Continue{}
	}

	id, o := r.Remote(ctx, field, ref, Parent{
		Kind:  "Project",
		Into:  resource,
		Reach: reach,
		Identify: func(ctx context.Context, id string) (string, error) {
			live, err := readProject(ctx, r.harbor.Client, resource.HarborName())
			if err == nil && live.ID != id {
				return "", harborclient.Missing("/projects/" + id)
			}
			if r.contained {
				r.project.fingerprint = cmp.Or(r.project.fingerprint, live.fingerprint)
			}
			return live.fingerprint, err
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

	return project, o
}

func (r *References) projectGone() bool { return r.contained && r.project.ID == "" }

// reference is an id that was taken from the status of another resource.
type reference struct {
	Parent

	field string
	key   wake.Key
}

// Verify asks Harbor, once per reconcile, whether each referenced id still means the object of its
// resource. It must succeed before any write.
func (r *References) Verify(ctx context.Context) outcome.Outcome {
	for _, ref := range r.unverified {
		id := ref.Into.GetRemoteID()
		fingerprint, err := ref.Identify(ctx, id)
		if harborclient.Is(err, harborclient.NotFound) ||
			(err == nil && differ(fingerprint, ownershipOf(ref.Into).Fingerprint)) {
			r.settings.Wake.Enqueue(ref.key) // Without drift detection it would never notice.
			return outcome.Wait{
				Reason: v1alpha1.ReasonDependencyNotReady,
				After:  reconciler.Interval,
				Message: fmt.Sprintf(
					"%s: id %s in Harbor is no longer the object of %s %s/%s; waiting for that resource",
					ref.field,
					id,
					ref.Kind,
					ref.key.Namespace,
					ref.key.Name,
				),
			}
		}
		if err != nil {
			return connection.Outcome(err)
		}
	}

	r.unverified = nil
	return outcome.Continue{}
}
