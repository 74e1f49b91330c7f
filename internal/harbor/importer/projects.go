package importer

import (
	"context"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

type project struct {
	ID         int64                 `json:"project_id"`
	Name       string                `json:"name"`
	RegistryID int64                 `json:"registry_id"`
	Metadata   map[string]string     `json:"metadata"`
	Allowlist  v1alpha1.CVEAllowlist `json:"cve_allowlist"`

	// The content is read only of a selected project.
	selected       bool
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

type quota struct {
	Hard v1alpha1.QuotaHard `json:"hard"`
}

type label struct {
	object

	Color string `json:"color"`
	Scope string `json:"scope"`
}

func (b *builder) addProjects(ctx context.Context, projects []project) {
	b.projects = map[string]*v1alpha1.ResourceReference{}
	for _, p := range projects {
		// Every project claims its name, so that a project has the same one whichever are selected.
		id := b.identify("Project", nil, p.Name)
		if !p.selected {
			continue
		}
		b.projects[p.Name] = b.addProject(ctx, id, p)
		if b.projects[p.Name] == nil {
			b.omit(id, "its members, robots, labels, quota and rules are omitted with it")
			continue
		}
		b.addContent(ctx, b.projects[p.Name], p)
	}
}

func (b *builder) addProject(ctx context.Context, id identity, p project) *v1alpha1.ResourceReference {
	public, err := strconv.ParseBool(p.Metadata["public"])
	spec := v1alpha1.ProjectSpec{
		OwnedSpec:   b.adopting(),
		Name:        id.specName,
		Public:      err == nil && public,
		Metadata:    unlessZero(p.metadata()),
		RegistryRef: b.registries.reference(p.RegistryID),
	}
	if p.RegistryID > 0 && spec.RegistryRef == nil {
		b.omit(id, "it is a proxy cache of a registry that is not imported")
		return nil
	}
	if !p.scanner.Default {
		spec.Scanner = p.scanner.Name
	}
	// Naming a list that is not in effect would switch it on.
	if p.Metadata["reuse_sys_cve_allowlist"] == "false" && len(p.Allowlist.Items) > 0 {
		spec.CVEAllowlist = &p.Allowlist
	}

	return b.add(ctx, id, &spec)
}

// metadata leaves out values that Harbor stores as they were sent and the CRD does not allow, such as "True".
func (p project) metadata() v1alpha1.ProjectMetadata {
	oneOf := func(key string, allowed ...string) string {
		if slices.Contains(allowed, p.Metadata[key]) {
			return p.Metadata[key]
		}
		return ""
	}
	flag := func(key string) v1alpha1.Switch { return v1alpha1.Switch(oneOf(key, "true", "false")) }
	m := v1alpha1.ProjectMetadata{
		EnableContentTrust:       flag("enable_content_trust"),
		EnableContentTrustCosign: flag("enable_content_trust_cosign"),
		PreventVul:               flag("prevent_vul"),
		Severity:                 oneOf("severity", "none", "low", "medium", "high", "critical"),
		AutoScan:                 flag("auto_scan"),
		AutoSBOMGeneration:       flag("auto_sbom_generation"),
		ReuseSysCVEAllowlist:     flag("reuse_sys_cve_allowlist"),
	}
	if p.RegistryID > 0 {
		m.ProxySpeedKB = p.Metadata["proxy_speed_kb"]
		m.MaxUpstreamConn = p.Metadata["max_upstream_conn"]
		m.ProxyCacheLocalOnNotFound, m.ProxyReferrerAPI = flag(
			"proxy_cache_local_on_not_found",
		), flag(
			"proxy_referrer_api",
		)
		m.ProxyCacheFilterKind = oneOf("proxy_cache_filter_kind", "doublestar", "regex")
		if m.ProxyCacheFilterKind != "" {
			m.ProxyCacheFilterPattern = p.Metadata["proxy_cache_filter_pattern"]
		}
	}

	return m
}

func (b *builder) addContent(ctx context.Context, ref *v1alpha1.ResourceReference, p project) {
	if len(p.quotas) > 0 && p.quotas[0].Hard.Storage > 0 {
		b.add(ctx, b.identify("Quota", nil, ref.Name), &v1alpha1.QuotaSpec{
			SettingsSpec:   b.adopting().SettingsSpec,
			CreationPolicy: v1alpha1.CreationAdopt,
			ProjectRef:     *ref,
			Hard:           p.quotas[0].Hard,
		})
	}

	for _, m := range p.members {
		b.addMember(ctx, ref, m)
	}

	for _, r := range p.robots {
		b.addRobot(ctx, ref, r, p.Name+"+")
	}

	for _, l := range p.labels {
		b.addLabel(ctx, ref, l)
	}

	for _, w := range p.webhooks {
		b.addWebhook(ctx, ref, w)
	}

	for _, rule := range p.immutableRules {
		b.addImmutableRule(ctx, ref, rule)
	}

	b.addRetention(ctx, ref, p.retention)
}

func (b *builder) addLabel(ctx context.Context, project *v1alpha1.ResourceReference, l label) {
	id := b.identify("Label", project, l.Name)
	b.add(ctx, id, &v1alpha1.LabelSpec{
		OwnedSpec:   b.adopting(),
		Name:        id.specName,
		Scope:       l.Scope,
		ProjectRef:  project,
		Description: l.Description,
		Color:       l.Color,
	})
}
