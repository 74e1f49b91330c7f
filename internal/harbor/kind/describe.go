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

// This file formats field values for the output of "portcullis plan harbor".
// That output ends up in CI logs, so every value that may be a credential is masked.

const (
	// noValue is shown in place of an absent value.
	noValue = "none"
	// localRegistryID stands for Harbor itself in a replication policy.
	localRegistryID = 0
	// plannedRegistryID is the placeholder id of a registry that the same plan creates.
	plannedRegistryID = math.MaxInt32
)

var (
	// urlUserInfo matches the credentials in "https://user:password@hub.example.com".
	urlUserInfo = regexp.MustCompile(`(\w://)\S*@`)
	// urlQuery matches the query in "https://hub.example.com/?token=abc".
	urlQuery = regexp.MustCompile(`(\w://[^\s?]*\?)\S+`)
)

// Describe implements lifecycle.Describer for the allowlist, the scanner and the metadata of a project.
func (projects) Describe(field string, live, want projectBody) (oldValue, newValue string, known bool) {
	switch field {
	case allowlistField:
		return describeAllowlist(live.CVEAllowlist), describeAllowlist(want.CVEAllowlist), true
	case "scanner":
		return describeValue(live.scanner), describeValue(want.scanner), true
	}

	key := strings.TrimPrefix(field, "metadata.")
	_, known = want.Metadata[key]
	return cmp.Or(live.Metadata[key], noValue), cmp.Or(want.Metadata[key], noValue), known
}

// Describe implements lifecycle.Describer for the allowlist and the settings of a Configuration.
func (configurations) Describe(field string, live, want configurationBody) (oldValue, newValue string, known bool) {
	if field == allowlistField {
		return describeAllowlist(live.allowlist()), describeAllowlist(want.allowlist()), true
	}

	// A setting that this version of the operator does not know may be a secret too.
	name, isSetting := strings.CutPrefix(field, settingsPrefix)
	isSecret := want[name].fromSecret || rules.IsSecretSetting(name)
	if isSecret || !slices.Contains(rules.SettingNames(), name) {
		return lifecycle.Masked, lifecycle.Masked, isSetting
	}

	current := live[name].Value
	desired := like(current, want[name].Value) // Show both values with the type that Harbor uses.
	return describeValue(current), describeValue(desired), isSetting
}

// Describe implements lifecycle.Describer for the schedule and the parameters of a system job.
func (s schedules[P]) Describe(field string, live, want scheduleBody) (oldValue, newValue string, known bool) {
	if field == "schedule" {
		oldValue = describeSchedule(live.Schedule.Type, live.Schedule.Cron)
		newValue = describeSchedule(want.Schedule.Type, want.Schedule.Cron)
		return oldValue, newValue, true
	}

	for name, desired := range want.Parameters {
		if parameterField(s.job, name) != field {
			continue
		}

		current, shown := live.Parameters[name]
		if !shown {
			return "not shown by Harbor", describeValue(desired), true
		}
		return describeValue(current), describeValue(desired), true
	}

	return "", "", false
}

// describeValue formats a number, a boolean or a string. In a URL, it masks the user information and the query,
// as in "https://[masked]@hub.example.com".
func describeValue(value any) string {
	switch value := value.(type) {
	case nil:
		return noValue
	case string:
		masked := urlUserInfo.ReplaceAllString(value, "${1}"+lifecycle.Masked+"@")
		masked = urlQuery.ReplaceAllString(masked, "${1}"+lifecycle.Masked)
		return strconv.Quote(masked)
	default:
		return textOf(value)
	}
}

// describeList joins items in their given order. An empty list is shown as noValue.
func describeList(items []string, separator string) string {
	return cmp.Or(strings.Join(items, separator), noValue)
}

// describeSet joins items in sorted order, for lists whose order has no meaning.
func describeSet(items []string) string {
	sorted := slices.Sorted(slices.Values(items))
	return describeList(sorted, ", ")
}

// roleName returns the name that a Member's spec uses for one of Harbor's role ids.
func roleName(id int64) string {
	for _, role := range []string{"admin", "maintainer", "developer", "guest", "limitedGuest"} {
		if roleID(role) == id {
			return role
		}
	}
	return fmt.Sprintf("role %d", id)
}

// describeCertificate shows a short digest in place of the whole PEM text.
func describeCertificate(pem string) string {
	pem = strings.TrimSpace(pem)
	if pem == "" {
		return noValue
	}
	return fmt.Sprintf("PEM with SHA-256 %.6x", sha256.Sum256([]byte(pem)))
}

// describeTargets formats the targets of a webhook policy, such as
// "http https://chat.example.com/[masked] Default authHeader=[masked]".
func describeTargets(policy webhookBody) string {
	targets := make([]string, 0, len(policy.Targets))
	for _, target := range policy.Targets {
		parts := []string{target.Type, maskWebhookAddress(target.Address), target.PayloadFormat}
		if target.AuthHeader != "" {
			parts = append(parts, "authHeader="+lifecycle.Masked)
		}
		if target.SkipCertVerify {
			parts = append(parts, "skipCertVerify")
		}

		parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
		targets = append(targets, strings.Join(parts, " "))
	}

	return describeList(targets, "; ")
}

// maskWebhookAddress keeps only the scheme and the host, because many services put their token into the path.
// It shows that there is a login, so that a plan tells the address from the same address without it.
func maskWebhookAddress(address string) string {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" {
		return lifecycle.Masked
	}

	origin := parsed.Scheme + "://" + parsed.Host
	if strings.TrimSuffix(address, "/") == origin {
		return origin
	}
	if parsed.User != nil {
		origin = parsed.Scheme + "://" + lifecycle.Masked + "@" + parsed.Host
	}
	return origin + "/" + lifecycle.Masked
}

// describe names the source or the destination of a replication policy.
func (s replicationSide) describe() string {
	switch s.ID {
	case localRegistryID:
		return "this Harbor"
	case plannedRegistryID:
		return "a registry that this plan creates"
	default:
		return fmt.Sprintf("the registry with id %d", s.ID)
	}
}

// describeSchedule formats the type of a schedule, followed by its cron expression if it has one.
func describeSchedule(scheduleType, cron string) string {
	if cron == "" {
		return cmp.Or(scheduleType, noValue)
	}
	return fmt.Sprintf("%s %q", scheduleType, cron)
}

// describeFilters formats the filters of a replication policy, such as `tag matches "v*"`.
func describeFilters(policy replicationBody) string {
	filters := make([]string, 0, len(policy.Filters))
	for _, filter := range policy.Filters {
		decoration := cmp.Or(filter.Decoration, "matches")
		filters = append(filters, fmt.Sprintf("%s %s %s", filter.Type, decoration, describeValue(filter.Value)))
	}
	return describeList(filters, "; ")
}

// describeSelectors formats tag or repository selectors, such as `"v*" and not "*-rc"`.
func describeSelectors(selectors []selectorBody) string {
	parts := make([]string, 0, len(selectors))
	for _, selector := range selectors {
		text := strconv.Quote(selector.Pattern)
		// Harbor writes "excludes" for tags, and "repoExcludes" for repositories.
		if strings.HasSuffix(strings.ToLower(selector.Decoration), "excludes") {
			text = "not " + text
		}
		parts = append(parts, strings.TrimSpace(text+" "+selector.Extras))
	}
	return describeList(parts, " and ")
}

// describeRules formats the rules of a retention policy, such as `latestPushedK 10 of tags "v*" in "**"`.
func describeRules(policy retentionBody) string {
	descriptions := make([]string, 0, len(policy.Rules))
	for _, rule := range policy.Rules {
		text := rule.Template
		if amount, ok := rule.Params[rule.Template]; ok {
			text += " " + describeValue(amount)
		}

		tags := describeSelectors(rule.Tags)
		repositories := describeSelectors(rule.Scope[repository])
		text += fmt.Sprintf(" of tags %s in %s", tags, repositories)
		if rule.Disabled {
			text += " (disabled)"
		}

		descriptions = append(descriptions, text)
	}

	return describeList(descriptions, "; ")
}

// describeTrigger formats the cron expression of a retention policy.
func describeTrigger(policy retentionBody) string {
	if !policy.hasSchedule() {
		return noValue
	}
	return strconv.Quote(policy.Trigger.cron())
}

// describePermissions formats the permissions of a robot account, such as "project shop: repository pull".
// They are sorted, because Harbor returns them in an order of its own.
func describePermissions(account robotBody) string {
	grants := make([]string, 0, len(account.Permissions))
	for _, permission := range account.Permissions {
		actions := make([]string, 0, len(permission.Access))
		for _, access := range permission.Access {
			actions = append(actions, access.Resource+" "+access.Action)
		}
		grants = append(grants, fmt.Sprintf("%s %s: %s", permission.Kind, permission.Namespace, describeSet(actions)))
	}

	slices.Sort(grants)
	return describeList(grants, "; ")
}

// describeDuration formats the lifetime of a robot account, which Harbor counts from the account's creation.
func describeDuration(days int64) string {
	if days < 0 {
		return "unlimited"
	}
	return fmt.Sprintf("%d days from its creation", days)
}

// describeStorageLimit formats the storage limit of a project in bytes.
func describeStorageLimit(bytes *int64) string {
	if bytes == nil || *bytes == 0 {
		return "Harbor's default"
	}
	return strconv.FormatInt(*bytes, 10)
}

// describeAllowlist formats the CVE ids of an allowlist, followed by the list's expiry if it has one.
func describeAllowlist(list *allowlistBody) string {
	if list == nil {
		return noValue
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
