package kind

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// none is how a plan shows an absent value.
const none = "none"

var (
	urlUser  = regexp.MustCompile(`(\w://)\S*@`)
	urlQuery = regexp.MustCompile(`(\w://[^\s?]*\?)\S+`)
)

// describeValue shows a number, a switch or a text. The user and the query of an address may be credentials.
func describeValue(value any) string {
	text, isText := value.(string)
	switch {
	case value == nil:
		return none
	case !isText:
		return textOf(value)
	}
	text = urlUser.ReplaceAllString(text, "${1}"+lifecycle.Masked+"@")
	return strconv.Quote(urlQuery.ReplaceAllString(text, "${1}"+lifecycle.Masked))
}

func describeList(items []string, separator string) string {
	return cmp.Or(strings.Join(items, separator), none)
}

func describeSet(items []string) string {
	return describeList(slices.Sorted(slices.Values(items)), ", ")
}

func roleName(id int64) string {
	for _, role := range []string{"admin", "maintainer", "developer", "guest", "limitedGuest"} {
		if roleID(role) == id {
			return role
		}
	}
	return fmt.Sprintf("role %d", id)
}

func describeCertificate(pem string) string {
	pem = strings.TrimSpace(pem)
	if pem == "" {
		return none
	}
	return fmt.Sprintf("PEM with SHA-256 %.6x", sha256.Sum256([]byte(pem)))
}

// describeTargets shows only the host of an address, since services put their token into the path.
func describeTargets(b webhookBody) string {
	targets := make([]string, 0, len(b.Targets))
	for _, t := range b.Targets {
		address := lifecycle.Masked
		if at, err := url.Parse(t.Address); err == nil && at.Host != "" {
			address = at.Scheme + "://" + at.Host
			if strings.TrimSuffix(t.Address, "/") != address {
				address += "/" + lifecycle.Masked
			}
		}

		parts := []string{t.Type, address, t.PayloadFormat}
		if t.AuthHeader != "" {
			parts = append(parts, "authHeader="+lifecycle.Masked)
		}
		if t.SkipCertVerify {
			parts = append(parts, "skipCertVerify")
		}

		targets = append(targets, strings.Join(slices.DeleteFunc(parts, func(part string) bool {
			return part == ""
		}), " "))
	}

	return describeList(targets, "; ")
}

func (s replicationSide) describe() string {
	switch s.ID {
	case 0:
		return "this Harbor"
	case math.MaxInt32:
		return "a registry that this plan creates"
	}
	return fmt.Sprintf("the registry with id %d", s.ID)
}

func describeSchedule(kind, cron string) string {
	if cron == "" {
		return cmp.Or(kind, none)
	}
	return fmt.Sprintf("%s %q", kind, cron)
}

func describeFilters(b replicationBody) string {
	filters := make([]string, 0, len(b.Filters))
	for _, f := range b.Filters {
		filters = append(
			filters,
			fmt.Sprintf("%s %s %s", f.Type, cmp.Or(f.Decoration, "matches"), describeValue(f.Value)),
		)
	}
	return describeList(filters, "; ")
}

func describeSelectors(selectors []selectorBody) string {
	parts := make([]string, 0, len(selectors))
	for _, s := range selectors {
		text := strconv.Quote(s.Pattern)
		if strings.HasSuffix(strings.ToLower(s.Decoration), "excludes") {
			text = "not " + text
		}
		parts = append(parts, strings.TrimSpace(text+" "+s.Extras))
	}
	return describeList(parts, " and ")
}

func describeRules(b retentionBody) string {
	described := make([]string, 0, len(b.Rules))
	for _, r := range b.Rules {
		text := r.Template
		if number, has := r.Params[r.Template]; has {
			text += " " + describeValue(number)
		}
		text += fmt.Sprintf(" of tags %s in %s", describeSelectors(r.Tags), describeSelectors(r.Scope[repository]))
		if r.Disabled {
			text += " (disabled)"
		}
		described = append(described, text)
	}
	return describeList(described, "; ")
}

func describeTrigger(b retentionBody) string {
	if b.Trigger.cron() == "" {
		return none
	}
	return strconv.Quote(b.Trigger.cron())
}

func describePermissions(b robotBody) string {
	grants := make([]string, 0, len(b.Permissions))
	for _, p := range b.Permissions {
		access := make([]string, 0, len(p.Access))
		for _, a := range p.Access {
			access = append(access, a.Resource+" "+a.Action)
		}
		grants = append(grants, fmt.Sprintf("%s %s: %s", p.Kind, p.Namespace, describeSet(access)))
	}
	slices.Sort(grants)
	return describeList(grants, "; ")
}

// describeDuration shows the duration of an account as Harbor counts it.
func describeDuration(days int64) string {
	if days < 0 {
		return "unlimited"
	}
	return fmt.Sprintf("%d days from its creation", days)
}

func describeLimit(bytes *int64) string {
	if bytes == nil || *bytes == 0 {
		return "Harbor's default"
	}
	return strconv.FormatInt(*bytes, 10)
}

func describeAllowlist(list *allowlistBody) string {
	if list == nil {
		return none
	}
	ids := make([]string, 0, len(list.Items))
	for _, item := range list.Items {
		ids = append(ids, item.CVEID)
	}
	if list.ExpiresAt == nil {
		return describeSet(ids)
	}
	return describeSet(ids) + " until " + time.Unix(*list.ExpiresAt, 0).UTC().Format(time.RFC3339)
}

// Describe returns the values of a field.
func (projects) Describe(field string, live, want projectBody) (old, next string, known bool) {
	key := strings.TrimPrefix(field, "metadata.")
	switch field {
	case allowlistField:
		return describeAllowlist(live.CVEAllowlist), describeAllowlist(want.CVEAllowlist), true
	case "scanner":
		return describeValue(live.scanner), describeValue(want.scanner), true
	}
	_, known = want.Metadata[key]
	return cmp.Or(live.Metadata[key], none), cmp.Or(want.Metadata[key], none), known
}

// Describe returns the values of a setting. One that this version does not know may be a secret.
func (configurations) Describe(field string, live, want configurationBody) (old, next string, known bool) {
	name, isSetting := strings.CutPrefix(field, "settings.")
	switch {
	case field == allowlistField:
		return describeAllowlist(live.allowlist()), describeAllowlist(want.allowlist()), true
	case want[name].fromSecret || rules.IsSecretSetting(name) || !slices.Contains(rules.SettingNames(), name):
		return lifecycle.Masked, lifecycle.Masked, isSetting
	}
	return describeValue(live[name].Value), describeValue(like(live[name].Value, want[name].Value)), isSetting
}

// Describe returns the values of the schedule or of a parameter.
func (s schedules[P]) Describe(field string, live, want scheduleBody) (old, next string, known bool) {
	if field == "schedule" {
		return describeSchedule(
				live.Schedule.Type,
				live.Schedule.Cron,
			), describeSchedule(
				want.Schedule.Type,
				want.Schedule.Cron,
			), true
	}
	for name, value := range want.Parameters {
		if parameterField(s.job, name) != field {
			continue
		}
		if is, shown := live.Parameters[name]; shown {
			return describeValue(is), describeValue(value), true
		}
		return "not shown by Harbor", describeValue(value), true
	}
	return "", "", false
}
