package kind

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// userBody is a local account.
type userBody struct {
	stamped
	profileBody

	ID       int64  `json:"user_id,omitempty"`
	Username string `json:"username"`
	// Password is never shown. Empty leaves it as it is.
	Password string `json:"password,omitempty"`
	// SysAdmin is shown, and set by a request of its own. Nil leaves it as it is.
	SysAdmin *bool `json:"sysadmin_flag,omitempty"`
}

// profileBody is what one request changes as a whole.
type profileBody struct {
	Email    string `json:"email"`
	Realname string `json:"realname"`
	Comment  string `json:"comment"`
}

type passwordBody struct {
	NewPassword string `json:"new_password"`
}

type sysAdminBody struct {
	SysAdmin bool `json:"sysadmin_flag"`
}

type users struct {
	collection[userBody]
	fields[userBody]
}

func user() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.User, userBody]{
		Name: "User",
		New:  func() *v1alpha1.User { return &v1alpha1.User{} },
		List: func() client.ObjectList { return &v1alpha1.UserList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.User, userBody] {
			return users{fields: userFields(), collection: collection[userBody]{
				harbor: c,
				path:   func(userBody) string { return "/users" },
				query:  func(want userBody) url.Values { return harborclient.Exactly("username", want.Username) },
				is:     func(entry, want userBody) bool { return entry.Username == want.Username },
				id:     func(entry userBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Fingerprint: userBody.fingerprint,
		Identity:    func(o *v1alpha1.User) string { return o.HarborName() },
		Secrets:     func(want userBody) []string { return known(want.Password) },
		SecretField: "passwordSecretRef",
		HasSecrets:  func(_, _ userBody) bool { return true },
		// People may change their passwords. That of the Secret comes back only when the Secret changes.
		WithoutSecrets: func(want userBody) userBody {
			want.Password = ""
			return want
		},

		// The account stays, but a role that the spec asks for ends with the resource.
		EndsWithResource: func(o *v1alpha1.User) bool { return valueOrZero(o.Spec.SysAdmin) },
		Disable:          revokeSysAdmin,
		DisabledState:    "without the administrator role, unless the connection logs in as this user",
	}
}

// revokeSysAdmin takes the administrator role from a user. The connection's own account keeps it, because every
// other resource would otherwise be locked out.
func revokeSysAdmin(
	ctx context.Context, scope *lifecycle.Scope[*v1alpha1.User, userBody], id string, _ userBody,
) error {
	harbor := scope.Harbor.Client
	if !valueOrZero(scope.Live.SysAdmin) || harbor.LogsInAs(scope.Live.Username) {
		return nil
	}
	return setSysAdmin(ctx, harbor, id, false)
}

// setSysAdmin grants or revokes the administrator role. It replaces the usual advice for a 403, because more
// permissions do not help a robot account here.
func setSysAdmin(ctx context.Context, harbor *harborclient.Client, id string, isAdmin bool) error {
	err := harbor.Put(ctx, "/users/"+id+"/sysadmin", sysAdminBody{SysAdmin: isAdmin})
	if refusedWith(err, harborclient.Forbidden, "forbidden") {
		return harborclient.WithAdvice(err, "a robot account cannot change spec.sysadmin, whatever its permissions: "+
			"let the connection log in as an administrator")
	}
	return err
}

// Desired returns the account that the resource asks for.
func (users) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.User) (userBody, outcome.Outcome) {
	var password string
	var wait outcome.Outcome = outcome.Continue{}
	if ref := o.Spec.PasswordSecretRef; ref.Name != "" {
		password, wait = refs.Secret(ctx, "spec.passwordSecretRef", v1alpha1.SecretReference{Name: ref.Name, Key: ref.Key}, "password")
	}
	return userBody{
		profileBody: profileBody{Email: o.Spec.Email, Realname: cmp.Or(o.Spec.Realname, o.HarborName()), Comment: o.Spec.Comment},
		Username:    o.HarborName(), Password: password, SysAdmin: o.Spec.SysAdmin,
	}, wait
}

// Create makes the account.
func (u users) Create(ctx context.Context, want userBody) (string, error) {
	id, err := u.collection.Create(ctx, want)
	if !harborclient.Is(err, harborclient.Conflict) {
		return id, err
	}

	// Find has just seen that the name is free, but Harbor does not list its built-in accounts.
	if want.Username == "admin" || want.Username == "anonymous" {
		return id, harborclient.WithAdvice(err, "Harbor's built-in accounts cannot be managed: choose another name")
	}
	return id, harborclient.WithAdvice(err, "another user in Harbor has this e-mail address: change spec.email")
}

// Update changes what differs, and the password where there is one to set.
func (u users) Update(ctx context.Context, id string, live, want userBody) error {
	at := "/users/" + id
	if live.profileBody != want.profileBody {
		err := u.harbor.Put(ctx, at, want.profileBody)
		if harborclient.IsInternal(err) && live.Email != want.Email {
			return harborclient.WithAdvice(err, "if another user in Harbor has this e-mail address, change spec.email; "+
				"otherwise read the log of Harbor's core")
		}
		if err != nil {
			return err
		}
	}
	if slices.Contains(u.Diff(live, want), "sysadmin") {
		if err := setSysAdmin(ctx, u.harbor, id, *want.SysAdmin); err != nil {
			return err
		}
	}
	if want.Password == "" {
		return nil
	}
	err := u.harbor.Put(ctx, at+"/password", passwordBody{want.Password})
	if e, ok := errors.AsType[*harborclient.Error](err); ok && e.Class == harborclient.Invalid && strings.Contains(e.Message, "identical") {
		return nil // Harbor refuses the password that it has.
	}
	return err
}

func userFields() fields[userBody] {
	return fields[userBody]{
		plain("email", func(b *userBody) *string { return &b.Email }),
		plain("realname", func(b *userBody) *string { return &b.Realname }),
		plain("comment", func(b *userBody) *string { return &b.Comment }),
		optional("sysadmin", func(b *userBody) **bool { return &b.SysAdmin }),
	}
}
