package kind

import (
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

type (
	projectP   = *v1alpha1.Project
	labelP     = *v1alpha1.Label
	memberP    = *v1alpha1.Member
	tagRuleP   = *v1alpha1.ImmutableTagRule
	webhookP   = *v1alpha1.WebhookPolicy
	retentionP = *v1alpha1.RetentionPolicy
)

// asRobot speaks with a Harbor through a robot account.
func asRobot(t *testing.T, h *fakeharbor.Harbor) *harborclient.Client {
	t.Helper()
	c, err := harborclient.New(harborclient.Options{BaseURL: h.URL, Username: fakeharbor.Robot, Password: fakeharbor.Password, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// alpha makes a project and returns its id.
func alpha(t *testing.T, h *fakeharbor.Harbor) string {
	t.Helper()
	id, _ := settle(t, adapterOf[projectP, projectBody](t, project(), h), "", projectBody{ProjectName: "alpha"})
	return id
}

func TestALabelIsThatOfOneProject(t *testing.T) {
	h := fakeharbor.Start(t)
	a := rowOf[labelP, labelBody](t, label()).Adapter(asRobot(t, h))
	want := labelBody{Name: "stable", Scope: "p", ProjectID: number(alpha(t, h))}
	id, _ := settle(t, a, "", want)
	h.Remove("projects")
	want.ProjectID = number(alpha(t, h))
	_, _, err := a.Find(t.Context(), id, want)
	fails(t, err, harborclient.NotFound)
}

func TestAMembershipIsThatOfOneProjectAndOnePerson(t *testing.T) {
	h := fakeharbor.Start(t)
	people := adapterOf[userP, userBody](t, user(), h)
	a := adapterOf[memberP, memberBody](t, member(), h)
	person, _ := settle(t, people, "", alice())
	want := memberBody{RoleID: roleID("guest"), EntityType: "u", EntityID: number(person), username: "alice", project: alpha(t, h)}
	id, _ := settle(t, a, "", want)

	other := want
	other.username = "bob"
	if _, _, err := a.Find(t.Context(), id, other); !harborclient.Is(err, harborclient.NotFound) {
		t.Errorf("for another person: got %v, want an error of class NotFound", err)
	}
	other = want
	other.project = "100"
	h.Requests()
	if _, _, err := a.Find(t.Context(), id, other); !harborclient.Is(err, harborclient.NotFound) || len(h.Requests()) > 0 {
		t.Errorf("for a project that was made again: got %v, want an error of class NotFound and no request", err)
	}
	want.username, want.EntityID = "bob", 100
	if _, err := a.Create(t.Context(), want); !harborclient.Is(err, harborclient.NotFound) {
		t.Errorf("for a person who does not exist: got %v, want an error of class NotFound", err)
	}
}

func TestOneChangeTurnsATagRuleOffAndChoosesOtherTags(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[tagRuleP, tagRuleBody](t, immutableTagRule(), h)
	rule := &v1alpha1.ImmutableTagRule{}
	want := tagRuleBody{selectorsBody: immutableSelectors(rule), Action: "immutable", Template: "immutable_template", project: alpha(t, h)}
	id, live := settle(t, a, "", want)

	rule.Spec.TagSelectors = []v1alpha1.Selector{{Decoration: "excludes", Pattern: "dev-*", Extras: `{"untagged":true}`}}
	rule.Spec.ScopeSelectors = map[string][]v1alpha1.Selector{"repository": {{Decoration: "matches", Pattern: "apps/**"}}}
	want.selectorsBody, want.Disabled = immutableSelectors(rule), true
	if err := a.Update(t.Context(), id, live, want); err != nil {
		t.Fatal(err)
	}
	if _, live, err := a.Find(t.Context(), id, want); err != nil || !same(a, live, want) || live.Scope[repository][0].Decoration != "repoMatches" {
		t.Errorf("got %+v and error %v, want %+v", live, err, want)
	}
}

func TestAWebhookIsTurnedOffAndItsHeaderChanges(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[webhookP, webhookBody](t, webhookPolicy(), h)
	want := webhookBody{
		Name: "chat", Enabled: true, EventTypes: []string{"PUSH_ARTIFACT", "DELETE_ARTIFACT"}, project: alpha(t, h),
		Targets: []webhookTargetBody{{Type: "http", Address: "https://chat.example.com?room=1", AuthHeader: "one", PayloadFormat: "Default", SkipCertVerify: true}},
	}
	_, live := settle(t, a, "", want)
	want.EventTypes = []string{"DELETE_ARTIFACT", "PUSH_ARTIFACT"}
	if !same(a, live, want) {
		t.Error("another order of events is taken for a change")
	}
	want.Enabled = false
	want.Targets = []webhookTargetBody{{Type: "http", Address: "https://chat.example.com?room=1", AuthHeader: "two", PayloadFormat: "Default"}}
	if same(a, live, want) {
		t.Error("another header is taken for none")
	}
	if _, live = settle(t, a, "", want); live.Enabled || live.Targets[0].SkipCertVerify || live.Targets[0].AuthHeader != "two" {
		t.Errorf("got %+v, want it turned off, with certificates checked and the other header", live)
	}
}
