package importer

import (
	"context"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// project is a project as Harbor's API returns it, together with the objects that it contains.
type project struct {
	ID         int64                 `json:"project_id"`
	Name       string                `json:"name"`
	RegistryID int64                 `json:"registry_id"`
	Metadata   map[string]string     `json:"metadata"`
	Allowlist  v1alpha1.CVEAllowlist `json:"cve_allowlist"`

	// selected is true if the project is part of the import. Only then are the fields below read from Harbor.
	selected bool

	quotas         []quota
	members        []member
	robots         []robot
	labels         []label
	webhooks       []webhook
	immutableRules []immutableRule
	retention      retention
	scanner        scanner
}

func (p project) harborName() string { return p.Name }

// isProxyCache reports whether the project mirrors another registry.
func (p project) isProxyCache() bool { return p.RegistryID > 0 }

// quota is the storage limit of a project, as Harbor's API returns it.
type quota struct {
	Hard v1alpha1.QuotaHard `json:"hard"`
}

// label is a global label or a project's label, as Harbor's API returns it.
type label struct {
	object

	Color string `json:"color"`
	Scope string `json:"scope"`
}

// addProjects generates a Project for each selected project, followed by the resources for its contents.
func (b *builder) addProjects(ctx context.Context, projects []project) {
	b.projects = map[string]*v1alpha1.ResourceReference{}

	for _, project := range projects {
		// Reserve a name for every project, so that the names do not depend on which projects are selected.
		id := b.reserveName("Project", project.Name)
		if !project.selected {
			continue
		}

		projectRef := b.addProject(ctx, id, project)
		b.projects[project.Name] = projectRef
		if projectRef == nil {
			b.omit(id, "its members, robots, labels, quota and rules are omitted with it")
			continue
		}

		b.addProjectContents(ctx, projectRef, project)
	}
}

// addProject generates a Project and returns a reference to it, or nil if the project is omitted.
func (b *builder) addProject(ctx context.Context, id resourceID, project project) *v1alpha1.ResourceReference {
	registryRef := b.registries.ensureImported(project.RegistryID)
	if project.isProxyCache() && registryRef == nil {
		b.omit(id, "it is a proxy cache of a registry that is not imported")
		return nil
	}

	// A missing or malformed value counts as private.
	isPublic, _ := strconv.ParseBool(project.Metadata["public"])

	spec := v1alpha1.ProjectSpec{
		OwnedSpec:   b.adoptionSpec(),
		Name:        id.specName,
		Public:      isPublic,
		Metadata:    nilIfZero(project.specMetadata()),
		RegistryRef: registryRef,
	}
	if !project.scanner.Default {
		spec.Scanner = project.scanner.Name
	}

	// An allowlist in the spec takes effect, so import it only if the project already uses it.
	usesOwnAllowlist := project.Metadata["reuse_sys_cve_allowlist"] == "false"
	if usesOwnAllowlist && len(project.Allowlist.Items) > 0 {
		spec.CVEAllowlist = &project.Allowlist
	}

	return b.addResource(ctx, id, &spec)
}

// specMetadata converts the project's metadata to spec.metadata.
func (p project) specMetadata() v1alpha1.ProjectMetadata {
	metadata := v1alpha1.ProjectMetadata{
		EnableContentTrust:       p.metadataSwitch("enable_content_trust"),
		EnableContentTrustCosign: p.metadataSwitch("enable_content_trust_cosign"),
		PreventVul:               p.metadataSwitch("prevent_vul"),
		Severity:                 p.metadataEnum("severity", "none", "low", "medium", "high", "critical"),
		AutoScan:                 p.metadataSwitch("auto_scan"),
		AutoSBOMGeneration:       p.metadataSwitch("auto_sbom_generation"),
		ReuseSysCVEAllowlist:     p.metadataSwitch("reuse_sys_cve_allowlist"),
	}
	if !p.isProxyCache() {
		return metadata
	}

	metadata.ProxySpeedKB = p.Metadata["proxy_speed_kb"]
	metadata.MaxUpstreamConn = p.Metadata["max_upstream_conn"]
	metadata.ProxyCacheLocalOnNotFound = p.metadataSwitch("proxy_cache_local_on_not_found")
	metadata.ProxyReferrerAPI = p.metadataSwitch("proxy_referrer_api")
	metadata.ProxyCacheFilterKind = p.metadataEnum("proxy_cache_filter_kind", "doublestar", "regex")
	if metadata.ProxyCacheFilterKind != "" {
		metadata.ProxyCacheFilterPattern = p.Metadata["proxy_cache_filter_pattern"]
	}

	return metadata
}

// metadataEnum returns a metadata value if it is allowed, and "" otherwise.
// Harbor stores values as they were sent, including some that the CRD rejects, such as "True".
func (p project) metadataEnum(key string, allowed ...string) string {
	if value := p.Metadata[key]; slices.Contains(allowed, value) {
		return value
	}
	return ""
}

func (p project) metadataSwitch(key string) v1alpha1.Switch {
	return v1alpha1.Switch(p.metadataEnum(key, "true", "false"))
}

// addProjectContents generates the resources that belong to an imported Project.
func (b *builder) addProjectContents(ctx context.Context, projectRef *v1alpha1.ResourceReference, project project) {
	hasStorageLimit := len(project.quotas) > 0 && project.quotas[0].Hard.Storage > 0
	if hasStorageLimit {
		b.addResource(ctx, b.reserveName("Quota", projectRef.Name), &v1alpha1.QuotaSpec{
			SettingsSpec:   b.adoptionSpec().SettingsSpec,
			CreationPolicy: v1alpha1.CreationAdopt,
			ProjectRef:     *projectRef,
			Hard:           project.quotas[0].Hard,
		})
	}

	for _, member := range project.members {
		b.addMember(ctx, projectRef, member)
	}

	robotPrefix := project.Name + "+"
	for _, robot := range project.robots {
		b.addRobot(ctx, projectRef, robot, robotPrefix)
	}

	for _, label := range project.labels {
		b.addLabel(ctx, projectRef, label)
	}

	for _, webhook := range project.webhooks {
		b.addWebhook(ctx, projectRef, webhook)
	}

	for _, rule := range project.immutableRules {
		b.addImmutableRule(ctx, projectRef, rule)
	}

	b.addRetention(ctx, projectRef, project.retention)
}

// addLabel generates a Label. projectRef is nil for a global label.
func (b *builder) addLabel(ctx context.Context, projectRef *v1alpha1.ResourceReference, label label) {
	id := b.reserveNameInProject("Label", projectRef, label.Name)
	b.addResource(ctx, id, &v1alpha1.LabelSpec{
		OwnedSpec:   b.adoptionSpec(),
		Name:        id.specName,
		Scope:       label.Scope,
		ProjectRef:  projectRef,
		Description: label.Description,
		Color:       label.Color,
	})
}
