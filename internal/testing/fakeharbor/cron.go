package fakeharbor

import (
	"net/http"
	"time"

	"github.com/robfig/cron/v3"
)

// refuseDatelessCron answers 400 to a cron that never fires, and reports whether it did. Before 2.16, Harbor accepts
// such a cron.
func (h *Harbor) refuseDatelessCron(w http.ResponseWriter, expression string) bool {
	parser := cron.NewParser(cron.Second | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	schedule, err := parser.Parse(expression)
	if err != nil || h.olderThan(Development) || !schedule.Next(time.Unix(0, 0)).IsZero() {
		return false
	}

	refuse(w, http.StatusBadRequest, "cron expression can never fire: no matching date exists")
	return true
}
