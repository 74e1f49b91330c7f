package settings

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
)

// judge prints, for each line "KIND text", whether the library that GitLab uses accepts the text.
const judge = `
STDIN.each_line(chomp: true) do |line|
  kind, text = line.split(" ", 2)
  puts(!!(case kind
    when "zone" then ActiveSupport::TimeZone[text]
    when "filter" then Net::LDAP::Filter.construct(text)
    when "cron" then Fugit::Cron.parse(text)
  end rescue false))
end`

// What a rule refuses, the library refuses too. Debian has them as ruby-activesupport, ruby-net-ldap and ruby-fugit.
func TestNothingIsRefusedThatRubyAccepts(t *testing.T) {
	libraries := []string{"-ractive_support", "-ractive_support/time", "-rnet/ldap", "-rfugit", "-e"}
	if exec.CommandContext(t.Context(), "ruby", append(libraries, "")...).Run() != nil {
		t.Skip("ruby with activesupport, net-ldap and fugit is not installed")
	}
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(count int, separator string, parts ...string) string {
		out := make([]string, count)
		for i := range out {
			out[i] = parts[random.IntN(len(parts))]
		}
		return strings.Join(out, separator)
	}
	var refused []string
	for range 2000 {
		if text := draw(1, "", "(", "(&(", "(|(a=b)") + draw(1+random.IntN(6), "", "(", ")", ")", "&", "!", " ", "a=b", "(c>=d e)", "x", "="); !isLDAPFilter(text) {
			refused = append(refused, "filter "+text)
		}
	}
	for range 200 {
		text := draw(4+random.IntN(3), " ", "*", "*", "*", "0", "1-5", "7", "8", "13", "24", "25", "32", "60", "*/5", "1,2") + draw(1, "", "", " UTC", " +08:00")
		if isInvalidSchedule(text) {
			refused = append(refused, "cron "+text)
		}
	}
	for _, zone := range railsZones() {
		for _, text := range []string{"Europe/" + zone, "Asia/" + zone, zone + "x"} {
			if !isTimeZone(text) {
				refused = append(refused, "zone "+text)
			}
		}
	}
	ruby := exec.CommandContext(t.Context(), "ruby", append(libraries, judge)...)
	ruby.Stdin = strings.NewReader(strings.Join(refused, "\n"))
	output, err := ruby.Output()
	verdicts := strings.Fields(string(output))
	if err != nil || len(verdicts) != len(refused) || len(refused) < 1000 {
		t.Fatalf("%d verdicts on %d texts: %v", len(verdicts), len(refused), err)
	}
	for i, verdict := range verdicts {
		if verdict != "false" {
			t.Errorf("Ruby accepts %s", refused[i])
		}
	}
}
