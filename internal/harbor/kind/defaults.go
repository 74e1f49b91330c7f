package kind

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// Harbor creates some objects itself, such as its settings and the quota of each project. A resource may replace
// their defaults freely, but has to adopt a value that another client has set.
//
// The Foreign methods below implement lifecycle.Defaulted. Each returns a phrase that completes the message
// "Harbor already has ...", or "" if nothing needs to be adopted.

// unlimitedStorage is the storage limit of a quota that does not limit its project.
const unlimitedStorage = -1

// Foreign lists the settings of the spec that were changed in Harbor before the resource managed them.
func (configurations) Foreign(
	_ context.Context, live, want configurationBody, managed lifecycle.Fields,
) (string, error) {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(want)) {
		switch {
		case name == systemAllowlist:
			if hasForeignAllowlist(live, managed) {
				names = append(names, allowlistField)
			}
		case isForeignSetting(name, live, managed):
			names = append(names, name)
		}
	}

	if len(names) == 0 {
		return "", nil
	}
	return "a value other than its default for " + strings.Join(names, ", "), nil
}

// hasForeignAllowlist reports whether the system-wide CVE allowlist has entries and is not managed yet.
func hasForeignAllowlist(live configurationBody, managed lifecycle.Fields) bool {
	list := live.allowlist()
	return list != nil && len(list.Items) > 0 && !managed.Has(allowlistField)
}

// isForeignSetting reports whether a setting differs from its default and is not managed yet.
func isForeignSetting(name string, live configurationBody, managed lifecycle.Fields) bool {
	// Harbor hides passwords, so the account stands in for its password: ldap_search_dn for ldap_search_password.
	visibleName := cmp.Or(accountOf(name), name)
	if managed.Has(settingsPrefix+name) || managed.Has(settingsPrefix+visibleName) {
		return false
	}

	current, shown := live[visibleName]
	return shown && !isDefaultSetting(visibleName, current.Value)
}

// Foreign describes any schedule that is set, because a fresh Harbor has none.
func (schedules[P]) Foreign(_ context.Context, live, _ scheduleBody, _ lifecycle.Fields) (string, error) {
	if !live.isSet() {
		return "", nil
	}
	return fmt.Sprintf("the schedule %q", live.Schedule.Cron), nil
}

// Foreign describes a storage limit that comes neither from the Project's spec nor from Harbor's default.
func (q quotas) Foreign(ctx context.Context, live, want quotaBody, _ lifecycle.Fields) (string, error) {
	limit := live.Hard.Storage
	if want.initial != nil && *want.initial == limit {
		return "", nil
	}

	isCustom, err := isCustomStorageLimit(ctx, q.harbor, limit)
	if err != nil || !isCustom {
		return "", err
	}

	return fmt.Sprintf("a quota of %d bytes for this project", limit), nil
}

// isCustomStorageLimit reports whether a limit is neither unlimited nor Harbor's default for new projects.
func isCustomStorageLimit(ctx context.Context, harbor *harborclient.Client, limit int64) (bool, error) {
	if limit == unlimitedStorage {
		return false, nil
	}

	// A robot account may not read the default. The limit then counts as custom.
	var settings configurationBody
	err := harbor.Get(ctx, "/configurations", &settings)
	if err != nil && !harborclient.Is(err, harborclient.Forbidden) {
		return false, err
	}

	return settings["storage_per_project"].Value != float64(limit), nil
}

// Foreign describes any retention policy, except the policy that Harbor gives to each new proxy cache.
func (r retentions) Foreign(ctx context.Context, live, want retentionBody, _ lifecycle.Fields) (string, error) {
	const description = "a retention policy for this project"
	if len(r.Diff(live, defaultProxyCachePolicy())) > 0 {
		return description, nil
	}

	var project projectBody
	if err := r.harbor.GetObject(ctx, "/projects/"+want.project, &project); err != nil {
		return description, err
	}

	isProxyCache := project.RegistryID != 0
	if !isProxyCache {
		return description, nil
	}
	return "", nil
}

// defaultProxyCachePolicy returns a policy that runs daily and retains the artifacts pulled in the last 7 days.
func defaultProxyCachePolicy() retentionBody {
	return retentionBody{
		Trigger: scheduled("0 0 0 * * *"),
		Rules: []retentionRuleBody{{
			selectorsBody: selectEverything(),
			Template:      templateDaysSincePull,
			Params:        map[string]any{templateDaysSincePull: 7.0},
		}},
	}
}
