package plan

import (
	"context"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// Recovery is what the namespace of a GitLabCore knows of its version beyond its status.
type Recovery struct {
	version.Record
	// Source is the ConfigMap that Record comes from, empty where the status is as far as any.
	Source string
	// Problem says why the version that ran is not known although there is a record of it.
	Problem string
}

// Recover looks for a version that is ahead of the status: in the version record, in the chart's own ConfigMap, and in
// chartInfos, which are other names of the latter.
func Recover(ctx context.Context, objects Objects, core *v2alpha1.GitLabCore, chartInfos ...string) (Recovery, error) {
	out := Recovery{Record: version.RecordOf(&core.Status)}
	if core.Name == "" || strings.ContainsAny(core.Name, "/%") {
		return out, nil // The CRD refuses the name, and a client could not ask for it.
	}

	owner, content, err := recordOf(ctx, objects, core)
	if err != nil {
		return Recovery{}, err
	}

	record := version.RecordName(owner)
	for _, name := range append([]string{record, version.ChartInfoName(core.Name)}, chartInfos...) {
		if name != record {
			content, err = objects.ConfigMap(ctx, core.Namespace, name)
		}
		if err != nil {
			return Recovery{}, fmt.Errorf("read the version that ran from ConfigMap %s: %w", name, err)
		}
		if content.Presence != Present {
			continue
		}

		parse := version.ParseChartInfo
		if name == record {
			parse = version.ParseRecord
		}

		switch found, invalid := parse(content.Data); {
		case invalid != nil && out.Floor() == "":
			out.Problem = fmt.Sprintf(
				"the version that ran is not known: in ConfigMap %s, %v; correct it, or delete it for a fresh install",
				name,
				invalid,
			)
		case found.Ahead(out.Record):
			out.Record = found
			out.Source = name
		}
	}

	return out, nil
}
