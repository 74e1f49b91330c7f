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

// Foreign names the wanted settings that were changed in Harbor before the resource named them. A
// hidden password counts as set where its account is.
func (configurations) Foreign(
	_ context.Context,
	live, want configurationBody,
	managed lifecycle.Fields,
) (string, error) {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if name == systemAllowlist {
			if list := live.allowlist(); list != nil && len(list.Items) > 0 && !managed.Has(allowlistField) {
				names = append(names, allowlistField)
			}
			continue
		}
		visible := cmp.Or(accountOf(name), name)
		is, shown := live[visible]
		if shown && !isDefaultSetting(visible, is.Value) && !managed.Has("settings."+name) &&
			!managed.Has("settings."+visible) {
			names = append(names, name)
		}
	}

	if names == nil {
		return "", nil
	}

	return "a value other than its default for " + strings.Join(names, ", "), nil
}

// Foreign describes a schedule that is set. Harbor starts without one.
func (schedules[P]) Foreign(_ context.Context, live, _ scheduleBody, _ lifecycle.Fields) (string, error) {
	if !live.isSet() {
		return "", nil
	}
	return fmt.Sprintf("the schedule %q", live.Schedule.Cron), nil
}

// Foreign describes a limit other than the one that the project began with.
func (q quotas) Foreign(ctx context.Context, live, want quotaBody, _ lifecycle.Fields) (string, error) {
	limit := live.Hard.Storage
	if limit == -1 || (want.initial != nil && *want.initial == limit) {
		return "", nil
	}

	var settings configurationBody
	// A robot account may not read the default, and then needs adoption.
	err := q.harbor.Get(ctx, "/configurations", &settings)
	if err != nil && !harborclient.Is(err, harborclient.Forbidden) {
		return "", err
	}
	if settings["storage_per_project"].Value == float64(limit) {
		return "", nil
	}

	return fmt.Sprintf("a quota of %d bytes for this project", limit), nil
}

// Foreign describes any policy but the one that Harbor gives each new proxy cache.
func (r retentions) Foreign(ctx context.Context, live, want retentionBody, _ lifecycle.Fields) (string, error) {
	const foreign, template = "a retention policy for this project", "nDaysSinceLastPull"
	automatic := retentionBody{
		Trigger: scheduled("0 0 0 * * *"),
		Rules: []retentionRuleBody{{
			selectorsBody: selectorsOf(nil, nil),
			Template:      template,
			Params:        map[string]any{template: 7.0},
		}},
	}
	if len(r.Diff(live, automatic)) > 0 {
		return foreign, nil
	}

	var project projectBody
	if err := r.harbor.GetObject(ctx, "/projects/"+want.project, &project); err != nil || project.RegistryID == 0 {
		return foreign, err
	}

	return "", nil
}
