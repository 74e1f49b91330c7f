package settings

import (
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// rubyJudge prints, for each line "KIND text", whether the library that GitLab uses accepts the text.
const rubyJudge = `
STDIN.each_line(chomp: true) do |line|
  kind, text = line.split(" ", 2)
  puts(!!(case kind
    when "zone" then ActiveSupport::TimeZone[text]
    when "filter" then Net::LDAP::Filter.construct(text)
    when "cron" then Fugit::Cron.parse(text)
  end rescue false))
end`

// The rules may miss a mistake, but must not refuse what works in GitLab.
func TestNothingIsRefusedThatRubyAccepts(t *testing.T) {
	if err := rubyWithLibraries(t, "").Run(); err != nil {
		t.Skip("needs Ruby with the Debian packages ruby-activesupport, ruby-net-ldap and ruby-fugit")
	}
	random := rand.New(rand.NewPCG(1, 2))
	refused := slices.Concat(refusedLDAPFilters(random), refusedSchedules(random), refusedTimeZones())
	if len(refused) < 1000 {
		t.Fatalf("the rules refuse %d samples, want at least 1000", len(refused))
	}

	ruby := rubyWithLibraries(t, rubyJudge)
	ruby.Stdin = strings.NewReader(strings.Join(refused, "\n"))
	output, err := ruby.Output()
	if err != nil {
		t.Fatalf("running Ruby: %v", err)
	}

	answers := strings.Fields(string(output))
	if len(answers) != len(refused) {
		t.Fatalf("Ruby gave %d answers, want %d", len(answers), len(refused))
	}
	for i, accepted := range answers {
		if accepted != "false" {
			t.Errorf("a rule refuses %q, but Ruby accepts it", refused[i])
		}
	}
}

// refusedLDAPFilters returns a line for rubyJudge for each random filter that the rule refuses.
func refusedLDAPFilters(random *rand.Rand) []string {
	starts := []string{"(", "(&(", "(|(a=b)"}
	tokens := []string{"(", ")", ")", "&", "!", " ", "a=b", "(c>=d e)", "x", "="}

	var lines []string
	for range 2000 {
		filter := pickOne(random, starts) + strings.Join(pickMany(random, tokens, 1+random.IntN(6)), "")
		if !isLDAPFilter(filter) {
			lines = append(lines, "filter "+filter)
		}
	}

	return lines
}

// refusedSchedules does the same for cron schedules of four to six fields.
func refusedSchedules(random *rand.Rand) []string {
	fields := []string{"*", "*", "*", "0", "1-5", "7", "8", "13", "24", "25", "32", "60", "*/5", "1,2"}
	zones := []string{"", " UTC", " +08:00"}

	var lines []string
	for range 200 {
		schedule := strings.Join(pickMany(random, fields, 4+random.IntN(3)), " ") + pickOne(random, zones)
		if isInvalidSchedule(schedule) {
			lines = append(lines, "cron "+schedule)
		}
	}

	return lines
}

// refusedTimeZones does the same for near misses of each zone of Rails.
func refusedTimeZones() []string {
	var lines []string
	for _, zone := range railsZones() {
		for _, nearMiss := range []string{"Europe/" + zone, "Asia/" + zone, zone + "x"} {
			if !isTimeZone(nearMiss) {
				lines = append(lines, "zone "+nearMiss)
			}
		}
	}

	return lines
}

func pickOne(random *rand.Rand, choices []string) string { return choices[random.IntN(len(choices))] }

func pickMany(random *rand.Rand, choices []string, count int) []string {
	picked := make([]string, count)
	for i := range picked {
		picked[i] = pickOne(random, choices)
	}

	return picked
}

// rubyWithLibraries returns the command that runs a script with the libraries of GitLab.
func rubyWithLibraries(t *testing.T, script string) *exec.Cmd {
	t.Helper()

	args := []string{"-ractive_support", "-ractive_support/time", "-rnet/ldap", "-rfugit", "-e", script}
	return exec.CommandContext(t.Context(), "ruby", args...)
}
