package kind

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// projectBody is a project as Harbor takes it, and as it shows it.
type projectBody struct {
	stamped

	// ID and Name are what Harbor shows, ProjectName is what it takes.
	ID          int64  `json:"project_id,omitempty"`
	Name        string `json:"name,omitempty"`
	ProjectName string `json:"project_name,omitempty"`
	// OwnerID is the user who created it.
	OwnerID int64 `json:"owner_id,omitempty"`
	// Repositories is shown only.
	Repositories int64 `json:"repo_count,omitempty"`
	// RegistryID and StorageLimit count when the project is created, and never again.
	RegistryID   int64             `json:"registry_id,omitempty"`
	StorageLimit *int64            `json:"storage_limit,omitempty"`
	Metadata     map[string]string `json:"metadata,omitempty"`
	// CVEAllowlist is ignored when the project is created. Absent leaves it as it is.
	CVEAllowlist *allowlistBody `json:"cve_allowlist,omitempty"`

	// scanner is the name of the project's scanner. It is read only where one is wanted.
	scanner string
}

type allowlistBody struct {
	ExpiresAt *int64    `json:"expires_at,omitempty"`
	Items     []cveBody `json:"items"`
}

type cveBody struct {
	CVEID string `json:"cve_id"`
}

// reuseAllowlist makes Harbor ignore the allowlist of a project, unless it is "false".
const reuseAllowlist = "reuse_sys_cve_allowlist"

type projects struct{ harbor *harborclient.Client }

func project() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Project, projectBody]{
		Name: "Project",
		New:  func() *v1alpha1.Project { return &v1alpha1.Project{} },
		List: func() client.ObjectList { return &v1alpha1.ProjectList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Project, projectBody] {
			return projects{harbor: c}
		},
		Fingerprint: projectBody.fingerprint,
		Preview:     previewStorageLimit,
		Publish:     publishStorageLimit,
		Identity:    func(o *v1alpha1.Project) string { return o.HarborName() },
		Replaces: func(old, next *v1alpha1.Project) bool {
			return old.Spec.RegistryRef == nil && next.Spec.RegistryRef != nil
		},
		Incompatible: func(live, want projectBody) string {
			if want.RegistryID == 0 || live.RegistryID == want.RegistryID {
				return ""
			}
			return "spec.registryRef: the project in Harbor is not a proxy cache of this registry, and Harbor cannot change that; use a project of another name"
		},
		Undeletable: func(live projectBody) string {
			if live.Repositories == 0 {
				return ""
			}
			return "Harbor refuses to delete the project while it has repositories, so the resource stays with DeletionBlocked"
		},
		// Harbor lets only its administrators set a limit, and the connection may be one for many namespaces.
		ExplainDropped: explainDroppedContentTrust,
	}
}

func explainDroppedContentTrust(stored, _ projectBody, dropped lifecycle.Fields) string {
	if stored.RegistryID == 0 || !slices.Contains(dropped, "metadata.enable_content_trust") {
		return ""
	}
	return "no version of Harbor stores enable_content_trust for a proxy cache, so remove that field"
}

// Desired returns the project that the resource asks for, with the metadata it names.
func (p projects) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Project) (projectBody, outcome.Outcome) {
	want := projectBody{ProjectName: o.HarborName(), StorageLimit: o.Spec.StorageLimit, Metadata: map[string]string{}, scanner: o.Spec.Scanner}
	if o.Spec.Metadata != nil {
		written, _ := harborclient.Flat(o.Spec.Metadata).(map[string]any)
		for key, value := range written {
			want.Metadata[key], _ = value.(string)
		}
	}
	want.Metadata["public"] = strconv.FormatBool(o.Spec.Public)
	if want.Metadata["proxy_cache_filter_pattern"] != "" {
		want.Metadata["proxy_cache_filter_kind"] = cmp.Or(want.Metadata["proxy_cache_filter_kind"], "doublestar") // Harbor demands it.
	}
	if list := o.Spec.CVEAllowlist; list != nil {
		if want.CVEAllowlist = allowlistOf(list); len(list.Items) > 0 {
			want.Metadata[reuseAllowlist] = cmp.Or(want.Metadata[reuseAllowlist], "false")
		}
	}
	if o.Spec.RegistryRef == nil {
		return want, outcome.Continue{}
	}
	id, wait := refs.Remote(ctx, "spec.registryRef", *o.Spec.RegistryRef, registryParent(p.harbor))
	want.RegistryID = number(id)
	return want, wait
}

// Find reads a project by its name, which never changes.
func (p projects) Find(ctx context.Context, id string, want projectBody) (string, projectBody, error) {
	var live projectBody
	if err := p.harbor.GetProject(ctx, want.ProjectName, &live); err != nil {
		return "", live, err
	}
	if id != "" && number(id) != live.ID {
		return "", live, harborclient.Missing("/projects/" + id)
	}
	id = strconv.FormatInt(live.ID, 10)
	var scanner scannerChoice
	var err error
	if want.scanner != "" {
		err = p.harbor.Get(ctx, "/projects/"+id+"/scanner", &scanner)
	}
	live.scanner = scanner.Name
	return id, live, err
}

// Create makes the project.
func (p projects) Create(ctx context.Context, want projectBody) (string, error) {
	want.CVEAllowlist = nil
	return p.harbor.Post(ctx, "/projects", want, nil)
}

// Update changes the metadata that the resource names, and the allowlist where it has one.
func (p projects) Update(ctx context.Context, id string, live, want projectBody) error {
	err := p.harbor.Put(ctx, "/projects/"+id, projectBody{Metadata: want.Metadata, CVEAllowlist: want.CVEAllowlist})
	if err != nil || want.scanner == "" || want.scanner == live.scanner {
		return err
	}
	return p.chooseScanner(ctx, id, want.scanner)
}

// Delete deletes the project. Harbor refuses that as long as it has repositories.
func (p projects) Delete(ctx context.Context, id string) error {
	return p.harbor.Delete(ctx, "/projects/"+id)
}

// Diff compares what the resource names.
func (projects) Diff(live, want projectBody) []string {
	var names []string
	isProxy := live.RegistryID != 0 || live.Metadata == nil && want.RegistryID != 0 // A plan compares a new project with an empty one.
	for _, key := range slices.Sorted(maps.Keys(want.Metadata)) {
		switch {
		case sameMetadata(key, live.Metadata[key], want.Metadata[key]):
		case !isProxy && (strings.HasPrefix(key, "proxy_") || key == "max_upstream_conn"): // Harbor drops these.
		case isProxy && key == "enable_content_trust" && want.Metadata[key] == "false" && live.Metadata[key] == "":
			// Every Harbor drops this key of a proxy cache, where the setting is always off.
		case key == "public":
			names = append(names, key)
		default:
			names = append(names, "metadata."+key)
		}
	}
	if want.CVEAllowlist != nil && !sameAllowlist(live.CVEAllowlist, want.CVEAllowlist) {
		names = append(names, allowlistField)
	}
	if want.scanner != "" && want.scanner != live.scanner {
		names = append(names, "scanner")
	}
	return names
}

// sameMetadata compares as Harbor reads: a switch is stored as it was sent, such as "True" or "1".
func sameMetadata(key, live, want string) bool {
	switch {
	case live == "" && want != "":
		return absenceMeans(key, want)
	case want == "true" || want == "false":
		return (strings.EqualFold(live, "true") || live == "1") == (want == "true")
	}
	return live == want
}

// absenceMeans reports whether a project without a metadata key already behaves as the value asks.
// For example, a Harbor that does not know proxy_referrer_api drops the key, and so satisfies "false".
func absenceMeans(key, value string) bool {
	switch key {
	case reuseAllowlist:
		return value == "true"
	case "public", "enable_content_trust_cosign", "auto_sbom_generation",
		"proxy_cache_local_on_not_found", "proxy_referrer_api":
		return value == "false"
	case "proxy_speed_kb", "max_upstream_conn":
		return value == "-1" || value == "0" // Harbor applies only a positive limit.
	case "proxy_cache_filter_kind":
		return value == "doublestar"
	default:
		return false
	}
}

// Preserve keeps the visibility and the half of the allowlist that are not named. Harbor merges metadata itself.
func (projects) Preserve(live, want projectBody, named lifecycle.Fields) projectBody {
	if !named.Has("public") {
		want.Metadata = maps.Clone(want.Metadata)
		delete(want.Metadata, "public")
	}
	if want.CVEAllowlist == nil || live.CVEAllowlist == nil {
		return want
	}
	list := *want.CVEAllowlist
	if !named.Has("cve_allowlist.expires_at") {
		list.ExpiresAt = live.CVEAllowlist.ExpiresAt
	}
	if !named.Has("cve_allowlist.items") {
		list.Items = live.CVEAllowlist.Items
	}
	want.CVEAllowlist = &list
	return want
}

// Reset gives removed metadata its default, and empties a removed allowlist, after which the project uses the system's again.
// A removed spec.public is left as it is: only a resource that adopts may omit it, and the default would lock out the project's users.
func (projects) Reset(live, want projectBody, reset func(field string) bool) projectBody {
	if want.Metadata = maps.Clone(want.Metadata); reset("public") {
		delete(want.Metadata, "public")
	}
	for key, value := range map[string]string{
		"enable_content_trust": "false", "enable_content_trust_cosign": "false", "prevent_vul": "false", "auto_scan": "false",
		"auto_sbom_generation": "false", reuseAllowlist: "true", "proxy_speed_kb": "-1", "max_upstream_conn": "-1",
		"proxy_cache_local_on_not_found": "false", "proxy_referrer_api": "false", "proxy_cache_filter_pattern": "",
		"severity": "low", // Harbor's web page shows and saves this for a project without one.
	} {
		removed := reset("metadata."+key) || key == reuseAllowlist && reset(allowlistField)
		if _, wanted := want.Metadata[key]; removed && !wanted && live.Metadata[key] != "" {
			want.Metadata[key] = value
		}
	}
	if want.CVEAllowlist == nil && !reset(allowlistField) {
		return want
	}
	list := *cmp.Or(want.CVEAllowlist, allowlistOf(nil))
	if reset(allowlistField + ".items") {
		list.Items = []cveBody{}
	}
	if reset(allowlistField + ".expires_at") {
		list.ExpiresAt = nil
	}
	want.CVEAllowlist = &list
	return want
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
