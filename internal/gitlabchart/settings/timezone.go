package settings

import (
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // The operator's image has no time zone database.

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// maxZoneLength is longer than the name of any time zone. A longer value is refused without a lookup.
const maxZoneLength = 64

// timeZoneRules report a global.time_zone that Rails does not know. The chart passes any name on, and GitLab then
// exits at startup.
func timeZoneRules() []rule {
	return []rule{{
		path:        "global.time_zone",
		severity:    finding.Error,
		storedKey:   keyTimeZone,
		quotesValue: true,
		violatedBy:  func(zone setting) bool { return !isTimeZone(zone.text()) },
		hint:        func(zone setting) string { return finding.DidYouMean(nearestZone(zone.text())) },
		problem:     "unknown time zone, so webservice and Sidekiq exit at start",
		remedy:      `use an IANA name, such as "Europe/Berlin" or "UTC"`,
		source:      "GitLab, config/initializers/time_zone.rb",
	}}
}

// isTimeZone reports whether Rails accepts a name: an IANA name such as "Europe/Berlin", or one of railsZones.
func isTimeZone(name string) bool {
	isGoOnlyName := name == "" || name == "Local"
	if isGoOnlyName || len(name) > maxZoneLength {
		return false
	}

	if _, err := time.LoadLocation(name); err == nil {
		return true
	}
	return slices.Contains(railsZones(), name)
}

// nearestZone suggests a valid time zone for an unknown name, or returns "". For example, it corrects "Europe/Berln"
// to "Europe/Berlin", "Shanghai" to "Asia/Shanghai", and "Asia/Beijing" to "Beijing".
func nearestZone(name string) string {
	city := name[strings.LastIndex(name, "/")+1:]
	if city == "" || len(name) > maxZoneLength {
		return ""
	}

	capitalized := strings.ToUpper(city[:1]) + strings.ToLower(city[1:])
	respelled := finding.Nearest(city, railsZones())
	for _, candidate := range []string{city, capitalized, respelled} {
		if zone := findZoneOfCity(candidate); zone != "" {
			return zone
		}
	}
	return ""
}

// findZoneOfCity returns the time zone that is named after a city, or "". It prefers an IANA name to a Rails name.
func findZoneOfCity(city string) string {
	regions := []string{"Europe/", "America/", "Asia/", "Africa/", "Australia/", "Pacific/", "Atlantic/", "Indian/"}
	for _, region := range regions {
		zone := region + strings.ReplaceAll(city, " ", "_")
		if isTimeZone(zone) {
			return zone
		}
	}

	if isTimeZone(city) {
		return city
	}
	return ""
}

// railsZones lists the names that Rails' ActiveSupport::TimeZone accepts in addition to the IANA names.
func railsZones() []string {
	return []string{
		"Abu Dhabi",
		"Adelaide",
		"Alaska",
		"Almaty",
		"American Samoa",
		"Amsterdam",
		"Arizona",
		"Astana",
		"Asuncion",
		"Athens",
		"Atlantic Time (Canada)",
		"Auckland",
		"Azores",
		"Baghdad",
		"Baku",
		"Bangkok",
		"Beijing",
		"Belgrade",
		"Berlin",
		"Bern",
		"Bogota",
		"Brasilia",
		"Bratislava",
		"Brisbane",
		"Brussels",
		"Bucharest",
		"Budapest",
		"Buenos Aires",
		"Cairo",
		"Canberra",
		"Cape Verde Is.",
		"Caracas",
		"Casablanca",
		"Central America",
		"Central Time (US & Canada)",
		"Chatham Is.",
		"Chennai",
		"Chihuahua",
		"Chongqing",
		"Copenhagen",
		"Darwin",
		"Dhaka",
		"Dublin",
		"Eastern Time (US & Canada)",
		"Edinburgh",
		"Ekaterinburg",
		"Fiji",
		"Georgetown",
		"Greenland",
		"Guadalajara",
		"Guam",
		"Hanoi",
		"Harare",
		"Hawaii",
		"Helsinki",
		"Hobart",
		"Hong Kong",
		"Indiana (East)",
		"International Date Line West",
		"Irkutsk",
		"Islamabad",
		"Istanbul",
		"Jakarta",
		"Jerusalem",
		"Kabul",
		"Kaliningrad",
		"Kamchatka",
		"Karachi",
		"Kathmandu",
		"Kolkata",
		"Krasnoyarsk",
		"Kuala Lumpur",
		"Kuwait",
		"Kyiv",
		"La Paz",
		"Lima",
		"Lisbon",
		"Ljubljana",
		"London",
		"Madrid",
		"Magadan",
		"Marshall Is.",
		"Mazatlan",
		"Melbourne",
		"Mexico City",
		"Mid-Atlantic",
		"Midway Island",
		"Minsk",
		"Monrovia",
		"Monterrey",
		"Montevideo",
		"Moscow",
		"Mountain Time (US & Canada)",
		"Mumbai",
		"Muscat",
		"Nairobi",
		"New Caledonia",
		"New Delhi",
		"Newfoundland",
		"Novosibirsk",
		"Nuku'alofa",
		"Osaka",
		"Pacific Time (US & Canada)",
		"Paris",
		"Perth",
		"Port Moresby",
		"Prague",
		"Pretoria",
		"Puerto Rico",
		"Quito",
		"Rangoon",
		"Riga",
		"Riyadh",
		"Rome",
		"Samara",
		"Samoa",
		"Santiago",
		"Sapporo",
		"Sarajevo",
		"Saskatchewan",
		"Seoul",
		"Singapore",
		"Skopje",
		"Sofia",
		"Solomon Is.",
		"Srednekolymsk",
		"Sri Jayawardenepura",
		"St. Petersburg",
		"Stockholm",
		"Sydney",
		"Taipei",
		"Tallinn",
		"Tashkent",
		"Tbilisi",
		"Tehran",
		"Tijuana",
		"Tokelau Is.",
		"Tokyo",
		"UTC",
		"Ulaanbaatar",
		"Urumqi",
		"Vienna",
		"Vilnius",
		"Vladivostok",
		"Volgograd",
		"Warsaw",
		"Wellington",
		"West Central Africa",
		"Yakutsk",
		"Yerevan",
		"Zagreb",
		"Zurich",
	}
}
