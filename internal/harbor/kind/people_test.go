package kind

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

type (
	userP  = *v1alpha1.User
	groupP = *v1alpha1.UserGroupClaim
	quotaP = *v1alpha1.Quota
)

func alice() userBody {
	return userBody{profileBody: profileBody{Email: "alice@example.com", Realname: "Alice", Comment: "kept"}, Username: "alice", Password: "Begin1234"}
}

func TestAnAccountKeepsWhatIsNotAskedFor(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[userP, userBody](t, user(), h)
	id, _ := settle(t, a, "", alice())
	h.Change("users", func(o fakeharbor.Object) { o["password"], o["sysadmin_flag"] = "Changed1234", true })

	want := alice()
	want.Password, want.Comment = "", ""
	_, live := settle(t, a, "", want)
	if now := h.Objects("users")[0]; now["password"] != "Changed1234" || now["sysadmin_flag"] != true || now["comment"] != "" {
		t.Errorf("got %v, want the comment gone, and the password and the rights as they were", now)
	}
	want.SysAdmin = new(false)
	if same(a, live, want) {
		t.Error("an administrator is taken for none")
	}
	settle(t, a, "", want)

	want.Password = "Changed1234"
	if err := a.Update(t.Context(), id, live, want); err != nil {
		t.Errorf("the password that Harbor has: %v", err)
	}
	want.Password = "weak"
	if err := a.Update(t.Context(), id, live, want); !harborclient.Is(err, harborclient.Invalid) {
		t.Errorf("a weak password: got %v, want an error of class Invalid", err)
	}
}

func TestTheAdministratorIsNeverTakenOver(t *testing.T) {
	a := adapterOf[userP, userBody](t, user(), fakeharbor.Start(t))
	want := alice()
	want.Username = fakeharbor.Admin
	if _, _, err := a.Find(t.Context(), "", want); !harborclient.Is(err, harborclient.NotFound) {
		t.Errorf("got %v, want an error of class NotFound", err)
	}
	if _, err := a.Create(t.Context(), want); !harborclient.Is(err, harborclient.Conflict) {
		t.Errorf("got %v, want an error of class Conflict", err)
	}
}

func TestAGroupIsTheOneThatTheIdentityProviderMeans(t *testing.T) {
	h := fakeharbor.Start(t)
	h.Add("groups", fakeharbor.Object{"group_name": "developers", "group_type": 1.0, "ldap_group_dn": "cn=dev,dc=example"})
	a := adapterOf[groupP, groupBody](t, userGroupClaim(), h)
	id, _, err := a.Find(t.Context(), "", groupBody{Name: "devs", Type: ldapGroup, DN: "CN=dev,DC=example"})
	if err != nil || id == "" {
		t.Errorf("by its distinguished name: got id %q and error %v", id, err)
	}
	if _, _, err := a.Find(t.Context(), id, groupBody{Name: "developers", Type: 3}); !harborclient.Is(err, harborclient.NotFound) {
		t.Errorf("of another type: got %v, want an error of class NotFound", err)
	}
	if _, err := a.Create(t.Context(), groupBody{Name: "developers", Type: 3}); !harborclient.Is(err, harborclient.Conflict) {
		t.Errorf("with a name that is taken: got %v, want an error of class Conflict", err)
	}
}

func TestAProjectWithoutAQuotaGetsNone(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[quotaP, quotaBody](t, quota(), h)
	want := quotaBody{Hard: quotaHardBody{Storage: 5}, Ref: quotaRefBody{number(alpha(t, h))}}
	settle(t, a, "", want)
	h.Remove("quotas")
	if _, _, err := a.Find(t.Context(), "", want); !harborclient.Is(err, harborclient.Invalid) {
		t.Errorf("got %v, want an error of class Invalid", err)
	}
}
