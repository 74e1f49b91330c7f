package kind

import (
	"context"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// projectBody is a project as Harbor takes it, and as it shows it.
type projectBody struct {
	// ID and Name are what Harbor shows, ProjectName is what it takes.
	ID          int64  `json:"project_id,omitempty"`
	Name        string `json:"name,omitempty"`
	ProjectName string `json:"project_name,omitempty"`
	// RegistryID and StorageLimit count when the project is created, and never again.
	RegistryID   int64             `json:"registry_id,omitempty"`
	StorageLimit *int64            `json:"storage_limit,omitempty"`
	Metadata     map[string]string `json:"metadata,omitempty"`
	// CVEAllowlist is ignored when the project is created. Absent leaves it as it is.
	CVEAllowlist *allowlistBody `json:"cve_allowlist,omitempty"`
}

type allowlistBody struct {
	ExpiresAt *int64    `json:"expires_at,omitempty"`
	Items     []cveBody `json:"items"`
}

type cveBody struct {
	CVEID string `json:"cve_id"`
}

type projects struct{ harbor *harborclient.Client }

func project() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Project, projectBody]{
		Name: "Project",
		New:  func() *v1alpha1.Project { return &v1alpha1.Project{} },
		List: func() client.ObjectList { return &v1alpha1.ProjectList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Project, projectBody] {
			return projects{harbor: c}
		},
		Identity: func(o *v1alpha1.Project) string { return o.Name },
		// Harbor lets only its administrators set a limit, and the connection may be one for many namespaces.
		Administrative: func(o *v1alpha1.Project) bool { return o.Spec.StorageLimit != nil },
	}
}

// Desired returns the project that the resource asks for, with the metadata it names.
func (projects) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Project) (projectBody, outcome.Outcome) {
	want := projectBody{ProjectName: o.Name, StorageLimit: o.Spec.StorageLimit, Metadata: map[string]string{}}
	if o.Spec.Metadata != nil {
		written, _ := harborclient.Flat(o.Spec.Metadata).(map[string]any)
		for key, value := range written {
			want.Metadata[key], _ = value.(string)
		}
	}
	want.Metadata["public"] = strconv.FormatBool(o.Spec.Public)
	if list := o.Spec.CVEAllowlist; list != nil {
		want.CVEAllowlist = &allowlistBody{ExpiresAt: list.ExpiresAt, Items: []cveBody{}}
		for _, item := range list.Items {
			want.CVEAllowlist.Items = append(want.CVEAllowlist.Items, cveBody{item.CVEID})
		}
	}
	if o.Spec.RegistryRef == nil {
		return want, outcome.Continue{}
	}
	id, wait := refs.Remote(ctx, "spec.registryRef", *o.Spec.RegistryRef, &v1alpha1.Registry{}, lifecycle.OwnNamespace)
	want.RegistryID = number(id)
	return want, wait
}

// Find reads a project by its id or its name. An account that is no administrator, and every robot account, is told that it may not see a project
// that does not exist; the answer to HEAD tells them too.
func (p projects) Find(ctx context.Context, id string, want projectBody) (string, projectBody, error) {
	var live projectBody
	var err error
	if id != "" {
		err = p.harbor.Get(ctx, "/projects/"+id, &live)
	} else {
		err = p.harbor.GetNamed(ctx, "/projects/"+want.ProjectName, &live)
	}
	if harborclient.Is(err, harborclient.Forbidden) && p.gone(ctx, want.ProjectName) {
		return "", live, harborclient.Missing("/projects")
	}
	if err == nil && live.Name != want.ProjectName {
		err = harborclient.Missing("/projects/" + id) // Harbor was set up again, and this is the id of another one.
	}
	if err != nil {
		return "", live, err
	}
	return strconv.FormatInt(live.ID, 10), live, nil
}

// Create makes the project.
func (p projects) Create(ctx context.Context, want projectBody) (string, error) {
	want.CVEAllowlist = nil
	return p.harbor.Post(ctx, "/projects", want, nil)
}

// Update changes the metadata that the resource names, and the allowlist where it has one.
func (p projects) Update(ctx context.Context, id string, _, want projectBody) error {
	return p.harbor.Put(ctx, "/projects/"+id, projectBody{Metadata: want.Metadata, CVEAllowlist: want.CVEAllowlist})
}

// Delete deletes the project. Harbor refuses that as long as it has repositories.
func (p projects) Delete(ctx context.Context, id, name string) error {
	err := p.harbor.Delete(ctx, "/projects/"+id)
	if harborclient.Is(err, harborclient.Forbidden) && p.gone(ctx, name) {
		return nil
	}
	return err
}

// gone reports whether a project that this account may not see does not exist.
func (p projects) gone(ctx context.Context, name string) bool {
	exists, err := p.harbor.Exists(ctx, "/projects", "project_name", name)
	return err == nil && !exists
}

// Same compares what the resource names.
func (projects) Same(live, want projectBody) bool {
	for key, value := range want.Metadata {
		if live.Metadata[key] != value {
			return false
		}
	}
	return want.CVEAllowlist == nil || sameAllowlist(live.CVEAllowlist, want.CVEAllowlist)
}

func sameAllowlist(live, want *allowlistBody) bool {
	if live == nil {
		return len(want.Items) == 0 && want.ExpiresAt == nil
	}
	if (live.ExpiresAt == nil) != (want.ExpiresAt == nil) || want.ExpiresAt != nil && *live.ExpiresAt != *want.ExpiresAt || len(live.Items) != len(want.Items) {
		return false
	}
	has := map[string]bool{}
	for _, item := range live.Items {
		has[item.CVEID] = true
	}
	for _, item := range want.Items {
		if !has[item.CVEID] {
			return false
		}
	}
	return true
}
