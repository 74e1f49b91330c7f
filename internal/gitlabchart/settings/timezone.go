package settings

import (
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // The operator's image has no time zone database.

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

func timeZoneRules() []rule {
	return []rule{{
		at:       "global.time_zone",
		severity: finding.Error,
		key:      keyTimeZone,
		quotes:   true,
		broken: func(s setting) (bool, string) {
			if isZone(s.text()) {
				return false, ""
			}
			return true, finding.DidYouMean(nearestZone(s.text()))
		},
		problem: "unknown time zone, so webservice and Sidekiq exit at start",
		remedy:  `use an IANA name, such as "Europe/Berlin" or "UTC"`,
		source:  "GitLab, config/initializers/time_zone.rb",
	}}
}

// isZone reports whether Rails knows a zone. Go has two names of its own, "" and Local.
func isZone(name string) bool {
	if name == "" || name == "Local" || len(name) > 64 {
		return false
	}
	_, err := time.LoadLocation(name)
	return err == nil || slices.Contains(railsZones(), name)
}

// nearestZone tries the city of a name in every region: as it is written, capitalized, and as the
// nearest name of Rails.
func nearestZone(name string) string {
	city := name[strings.LastIndex(name, "/")+1:]
	if city == "" || len(name) > 64 {
		return ""
	}

	capitalized := strings.ToUpper(city[:1]) + strings.ToLower(city[1:])
	for _, city := range []string{city, capitalized, schema.Nearest(city, railsZones())} {
		for _, region := range []string{"Europe/", "America/", "Asia/", "Africa/", "Australia/", "Pacific/", "Atlantic/", "Indian/"} {
			if zone := region + strings.ReplaceAll(city, " ", "_"); isZone(zone) {
				return zone
			}
		}
		if isZone(city) {
			return city
		}
	}

	return ""
}

// railsZones are the names that ActiveSupport::TimeZone takes beside those of IANA.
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
