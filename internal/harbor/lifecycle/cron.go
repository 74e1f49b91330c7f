package lifecycle

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Scheduled is an Adapter whose objects can run on a schedule.
type Scheduled[R any] interface {
	// Cron returns the schedule on which Harbor runs an object, or "" if it does not.
	Cron(object R) string
}

// refuseDatelessCron keeps a write from giving Harbor a cron that never fires. Harbor before 2.16 accepts such a cron,
// and its job service then hangs. A cron that Harbor already has blocks no other change.
func (p *pass[P, R]) refuseDatelessCron() outcome.Outcome {
	scheduled, ok := p.adapter.(Scheduled[R])
	if !ok {
		return outcome.Continue{}
	}

	cron := scheduled.Cron(p.want)
	isInHarbor := p.id != "" && scheduled.Cron(p.live) == cron
	if isInHarbor || !rules.NeverFires(cron) {
		return outcome.Continue{}
	}

	return outcome.Refuse{
		Reason:  v1alpha1.ReasonInvalidSpec,
		Message: fmt.Sprintf(rules.NeverFiresFormat, cron) + "; " + rules.NeverFiresRemedy,
	}
}
