package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Text returns the report for people. Times are in the time zone of now.
func (r Report) Text(now time.Time) string {
	var b strings.Builder
	p := printer{out: tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0), now: now}
	for i, in := range r.Instances {
		if i > 0 {
			p.row("")
		}
		p.instance(in)
	}

	if len(r.Unread) > 0 {
		p.section("Not read, so missing above")
		for _, cause := range r.Unread {
			p.item(cause)
		}
	}

	_ = p.out.Flush() // A strings.Builder does not fail.
	return b.String()
}

type printer struct {
	out *tabwriter.Writer
	now time.Time
}

// row writes cells that line up with those of the rows around it. Text from the cluster stays on
// its line and in its cell.
func (p printer) row(cells ...string) { p.write("", cells) }

func (p printer) item(cells ...string) { p.write("  ", cells) }

func (p printer) write(indent string, cells []string) {
	cells = slices.Clone(cells)
	for i, cell := range cells {
		cells[i] = strings.Join(strings.Fields(strings.ToValidUTF8(cell, "?")), " ")
	}
	_, _ = fmt.Fprintln(p.out, indent+strings.TrimRight(strings.Join(cells, "\t"), "\t"))
}

func (p printer) section(title string) {
	p.row("")
	p.row(title)
}

func (p printer) instance(in Instance) {
	p.row("GitLabCore:", in.Namespace+"/"+in.Name)
	p.row("Status:", in.summary())
	if in.Phase != PhaseNotFound {
		p.overview(in)
	}
	if in.Upgrade != nil {
		p.upgrade(*in.Upgrade)
	}

	p.components(in)
	if len(in.Addons) > 0 {
		p.section("Add-ons")
		p.item("NAME", "CHART", "STATUS", "ENDPOINT")
		for _, addon := range in.Addons {
			p.item(
				strings.ToLower(addon.Kind)+"/"+addon.Name,
				cmp.Or(addon.Version, "-"),
				addon.summary(),
				cmp.Or(addon.Endpoint, "-"),
			)
		}
	}
	if len(in.Problems) > 0 {
		p.problems(in.Problems[0], in.Problems[1:])
	}
}

// problems gives one cause and its next step. The others get no advice, which could contradict that step.
func (p printer) problems(first Problem, others []Problem) {
	p.section(first.title())
	p.item("Cause:", first.Cause)
	if first.Remedy != "" {
		p.item("Fix:", first.Remedy)
	}

	for i, command := range first.Commands {
		label := "Next:"
		if i > 0 {
			label = "Then:"
		}
		p.item(label, command)
	}

	if len(others) > 0 {
		p.section("Also reported (-o json has the details)")
	}

	for _, other := range others {
		if other.isFinding {
			p.item(other.title() + ": " + other.Cause)
		} else {
			p.item(other.title())
		}
	}
}

func (p Problem) title() string {
	return fmt.Sprintf("%s: %s/%s: %s", p.Severity, strings.ToLower(p.Kind), p.Name, p.Reason)
}

func (r Release) summary() string {
	text := r.Phase
	switch {
	case r.Ready:
		text += ", Ready"
	case r.Reason != "":
		text += ", not Ready (" + r.Reason + ")"
	}
	if r.Suspended {
		text += ", suspended"
	}
	return text
}

func (p printer) overview(in Instance) {
	if !in.Ready && resolvesByItself(in.Reason) {
		p.row("Waiting for:", in.Message)
	}
	if in.Version == "" {
		p.row("Version:", "none is applied yet")
	} else {
		p.row("Version:", fmt.Sprintf("GitLab %s (chart %s)", cmp.Or(in.GitLabVersion, "unknown"), in.Version))
	}
	if in.TargetVersion != "" && in.TargetVersion != in.Version {
		p.row("Target:", "chart "+in.TargetVersion)
	}
	if in.Follows != "" {
		p.row("Follows:", in.Follows)
	}
	if patch := in.NewerPatch; patch != nil {
		p.row(
			"Newer patch:",
			fmt.Sprintf(
				"GitLab %s (chart %s); to install it, change spec.version",
				cmp.Or(patch.GitLabVersion, "unknown"),
				patch.Version,
			),
		)
	}

	for _, address := range in.Addresses {
		p.row("Address:", fmt.Sprintf("%s (%s)", address.Host, address.Source))
	}

	if b := in.Backup; b != nil && b.Archive != "" {
		text := fmt.Sprintf(
			"%s (chart %s, %s)",
			b.Archive,
			b.Version,
			b.FinishedAt.In(p.now.Location()).Format(timeFormat),
		)
		if len(b.Missing) > 0 {
			text += ", without " + strings.Join(b.Missing, ", ")
		}
		p.row("Backup:", text)
	}
	if secrets := in.Secrets.summary(); secrets != "" {
		p.row("Secrets:", secrets)
	}
}

func (s Secrets) summary() string {
	var parts []string
	if s.Name != "" {
		parts = append(parts, fmt.Sprintf("%d of %d generated", s.Ready, s.Total))
	}
	if len(s.NotReady) > 0 && s.Ready > 0 {
		parts = append(parts, "incomplete: "+strings.Join(s.NotReady, ", "))
	}
	if s.KeysLost {
		parts = append(parts, "keys that stored data depends on are lost")
	}

	for _, reason := range []string{s.Certificates, s.References} {
		switch reason {
		case v2alpha1.ReasonCertificatesValid:
			parts = append(parts, "certificates are valid")
		case v2alpha1.ReasonCertificateExpiring:
			parts = append(parts, "a certificate expires soon")
		case v2alpha1.ReasonCertificateExpired:
			parts = append(parts, "a certificate has expired")
		case v2alpha1.ReasonReferencesFound:
			if !s.KeysLost && !s.mountMissing {
				parts = append(parts, "all references exist")
			}
		case v2alpha1.ReasonReferenceNotFound:
			parts = append(parts, "a reference is missing")
		}
	}

	return strings.Join(parts, "; ")
}

const timeFormat = "2006-01-02 15:04:05 MST"

func (p printer) upgrade(u Upgrade) {
	switch {
	case u.State == Complete || u.State == Stopped:
		p.section("Last upgrade: " + string(u.State))
	case u.Hop == 0:
		p.section("Upgrade: " + string(u.State))
	default:
		p.section(fmt.Sprintf("Upgrade: %s, chart %d of %d", u.State, u.Hop, u.HopCount))
	}

	if next := u.NextWindow; next != nil {
		p.item(
			fmt.Sprintf(
				"The next window opens at %s, in %s.",
				next.In(p.now.Location()).Format(timeFormat),
				humanDuration(next.Sub(p.now)),
			),
		)
	}

	var warnings []string
	p.item("CHART", "STEP", "STATE", "STARTED", "DURATION")
	for _, hop := range u.Hops {
		chart := strings.TrimSpace(hop.From + " -> " + hop.Version)
		if len(hop.Steps) == 0 {
			p.item(chart, "-", "NotStarted", "-", "-")
		}
		for _, step := range hop.Steps {
			p.item(
				chart,
				step.Name,
				string(step.State),
				step.StartedAt.In(p.now.Location()).Format(timeFormat),
				p.took(step),
			)
			chart = ""
			if step.Warning != "" {
				warnings = append(warnings, fmt.Sprintf("%s of %s: %s", step.Name, hop.Version, step.Warning))
			}
		}
	}

	for _, warning := range warnings {
		p.item(warning)
	}
}

func (p printer) took(step Step) string {
	switch {
	case step.FinishedAt != nil:
		return humanDuration(step.FinishedAt.Sub(step.StartedAt.Time))
	case step.State == Stopped:
		return "-"
	}
	return humanDuration(p.now.Sub(step.StartedAt.Time))
}

// humanDuration allows for a clock that differs from the operator's.
func humanDuration(d time.Duration) string { return duration.HumanDuration(max(d, 0)) }

func (p printer) components(in Instance) {
	all := slices.Clone(in.Components)
	for _, addon := range in.Addons {
		all = append(all, addon.Components...)
	}

	if len(all) == 0 {
		return
	}

	p.section("Components")
	p.item("NAME", "AVAILABLE", "UP-TO-DATE", "STATE")
	for _, c := range all {
		available := fmt.Sprintf("%d/%d", c.Available, c.Desired)
		updated := fmt.Sprintf("%d/%d", c.Updated, c.Desired)
		if c.Kind == kindJob {
			available = "-"
			updated = "-"
		}
		p.item(strings.ToLower(c.Kind)+"/"+c.Name, available, updated, c.State)
	}
}
