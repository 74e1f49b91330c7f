// The suite in the files webhook_* holds the webhooks to a real API server: a manager in this process serves them with the certificate it
// keeps itself, and everything asked here goes through the API server, as kubectl's requests do.

package manager_test

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var webhookSuite *suite

func TestWebhooks(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	webhookSuite = start(t)
	BeforeSuite(startWebhooks)
	AfterSuite(stopWebhooks)
	runSpecs(t, "webhook", "The webhooks behind a real API server")
}

// What was stored before the webhooks were there is stored first, since afterwards nobody could.
func startWebhooks(ctx SpecContext) {
	storeTheExamplesThatChange(ctx)
	storeWhatWasValidYesterday(ctx)
	webhookSuite.install(ctx)
	webhookSuite.operator = webhookSuite.startOperator()
	webhookSuite.refusesNonsense(ctx)
}

func stopWebhooks() {
	if webhookSuite.operator != nil {
		webhookSuite.operator.stop()
	}
}
