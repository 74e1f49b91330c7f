package finding

// WindowDayOrWeekday is a maintenance window whose schedule names both days and weekdays, so that it opens on either.
const WindowDayOrWeekday Code = "WindowDayOrWeekday"

// ExternalGitalyNotUpgraded is an upgrade to a new minor of a GitLab whose Gitaly or Praefect runs outside the release.
const ExternalGitalyNotUpgraded Code = "ExternalGitalyNotUpgraded"
