package harbor_test

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// user is a person whose password is that of the connection.
func (s *stage) user(name string) *v1alpha1.User {
	return &v1alpha1.User{ObjectMeta: s.at(name), Spec: v1alpha1.UserSpec{
		OwnedSpec: owned(), Email: name + "@example.com", PasswordSecretRef: v1alpha1.SecretKeySelector{Name: "harbor", Key: "access_secret"},
	}}
}

// ofProjects are the kinds that belong to a project, and the people in it.
func (s *stage) ofProjects() map[string]sample {
	alpha := v1alpha1.ResourceReference{Name: "alpha"}
	return map[string]sample{
		"Member": {
			needs: []need{s.project(), {"User", s.user("alice")}}, sort: "members",
			object: &v1alpha1.Member{ObjectMeta: s.at("alice"), Spec: v1alpha1.MemberSpec{
				OwnedSpec: owned(), ProjectRef: alpha, Role: "guest", MemberUser: &v1alpha1.MemberUser{UserRef: v1alpha1.ResourceReference{Name: "alice"}},
			}},
			change:  func(o lifecycle.Managed) { o.(*v1alpha1.Member).Spec.Role = "maintainer" },
			changed: func(o fakeharbor.Object) bool { return o["role_id"] == 4.0 },
			drift:   func(o fakeharbor.Object) { o["role_id"] = 1.0 },
		},
		"UserGroupClaim": {
			sort: "groups", keeps: true,
			object: &v1alpha1.UserGroupClaim{ObjectMeta: s.at("devs"), Spec: v1alpha1.UserGroupClaimSpec{HarborSpec: harborSpec(), GroupName: "/dev team", GroupType: 3}},
			change: func(o lifecycle.Managed) { o.(*v1alpha1.UserGroupClaim).Spec.ReconcileNonce = "again" },
			changed: func(o fakeharbor.Object) bool {
				return o["group_name"] == "/dev team"
			},
		},
		"User": {
			sort: "users", object: s.user("bob"),
			change:  func(o lifecycle.Managed) { o.(*v1alpha1.User).Spec.Comment = "kept" },
			changed: func(o fakeharbor.Object) bool { return o["comment"] == "kept" },
			drift:   func(o fakeharbor.Object) { o["realname"] = "Robert" },
		},
		"Quota": {
			needs: []need{s.project()}, sort: "quotas", keeps: true,
			object: &v1alpha1.Quota{ObjectMeta: s.at("alpha"), Spec: v1alpha1.QuotaSpec{
				SettingsSpec: settings(), ProjectRef: alpha, Hard: v1alpha1.QuotaHard{Storage: 1 << 30},
			}},
			change:  func(o lifecycle.Managed) { o.(*v1alpha1.Quota).Spec.Hard.Storage = -1 },
			changed: func(o fakeharbor.Object) bool { return o["hard"].(fakeharbor.Object)["storage"] == -1.0 },
			drift:   func(o fakeharbor.Object) { o["hard"] = fakeharbor.Object{"storage": 5.0} },
		},
		"ImmutableTagRule": {
			needs: []need{s.project()}, sort: "tagrules",
			object: &v1alpha1.ImmutableTagRule{ObjectMeta: s.at("releases"), Spec: v1alpha1.ImmutableTagRuleSpec{
				OwnedSpec: owned(), ProjectRef: alpha, TagSelectors: []v1alpha1.Selector{{Pattern: "v*"}},
			}},
			change:  func(o lifecycle.Managed) { o.(*v1alpha1.ImmutableTagRule).Spec.Disabled = true },
			changed: func(o fakeharbor.Object) bool { return o["disabled"] == true },
			drift:   func(o fakeharbor.Object) { o["tag_selectors"] = []any{} },
		},
		"WebhookPolicy": {
			needs: []need{s.project()}, sort: "webhooks",
			object: &v1alpha1.WebhookPolicy{ObjectMeta: s.at("chat"), Spec: v1alpha1.WebhookPolicySpec{
				OwnedSpec: owned(), ProjectRef: alpha, EventTypes: []v1alpha1.WebhookEvent{"PUSH_ARTIFACT", "DELETE_ARTIFACT"},
				Targets: []v1alpha1.WebhookTarget{
					{Type: "http", Address: "https://chat.example.com/hook?room=1", AuthHeaderSecretRef: &v1alpha1.SecretReference{Name: "harbor", Key: "access_secret"}},
					{Type: "slack", Address: "https://hooks.example.com/1"},
				},
			}},
			change:  func(o lifecycle.Managed) { o.(*v1alpha1.WebhookPolicy).Spec.Enabled = new(false) },
			changed: func(o fakeharbor.Object) bool { return o["enabled"] == false },
			drift:   func(o fakeharbor.Object) { o["event_types"] = []any{"PULL_ARTIFACT"} },
		},
		"RetentionPolicy": {
			needs: []need{s.project()}, sort: "retentions",
			object: &v1alpha1.RetentionPolicy{ObjectMeta: s.at("ten"), Spec: v1alpha1.RetentionPolicySpec{
				SettingsSpec: settings(), ProjectRef: alpha, Rules: []v1alpha1.RetentionRule{{
					Template: "latestPushedK", Params: map[string]apiextensionsv1.JSON{"latestPushedK": {Raw: []byte("10")}},
				}},
			}},
			change: func(o lifecycle.Managed) {
				o.(*v1alpha1.RetentionPolicy).Spec.Trigger = &v1alpha1.RetentionTrigger{Settings: v1alpha1.RetentionSettings{Cron: "0 0 0 * * *"}}
			},
			changed: func(o fakeharbor.Object) bool {
				return o["trigger"].(fakeharbor.Object)["settings"].(fakeharbor.Object)["cron"] == "0 0 0 * * *"
			},
			drift: func(o fakeharbor.Object) { o["rules"] = []any{} },
		},
	}
}
