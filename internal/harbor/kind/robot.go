package kind

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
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

// robotPrefix is the setting that Harbor puts before the name of every robot account.
const robotPrefix = "robot_name_prefix"

// robots remembers what Harbor said in this pass: a token is shown once.
type robots struct {
	collection[robotBody]
	fields[robotBody]

	live  robotBody
	token string
}

func robot() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Robot, robotBody]{
		Name: "Robot",
		New:  func() *v1alpha1.Robot { return &v1alpha1.Robot{} },
		List: func() client.ObjectList { return &v1alpha1.RobotList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Robot, robotBody] {
			return &robots{fields: robotFields(), collection: collection[robotBody]{
				harbor: c,
				path:   func(robotBody) string { return "/robots" },
				query:  robotQuery,
				is: func(entry, want robotBody) bool {
					return entry.Level == want.Level && strings.HasSuffix(entry.Name, want.fullName())
				},
				id: func(entry robotBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Fingerprint: robotBody.fingerprint,
		Identity:    func(o *v1alpha1.Robot) string { return o.HarborName() },
		Project: func(o *v1alpha1.Robot) string {
			if o.Spec.Level != "project" || len(o.Spec.Permissions) == 0 || o.Spec.Permissions[0].ProjectRef == nil {
				return ""
			}
			return o.Spec.Permissions[0].ProjectRef.Name
		},
		BeforeWrite:     recordLostToken,
		AfterUpdate:     recordOwnUpdate,
		Preview:         previewRobot,
		Publish:         publishToken,
		Urgent:          urgentRobot,
		Depart:          handOverSecrets,
		Interval:        tokenInterval,
		OutlivesProject: true,

		EndsWithResource: func(*v1alpha1.Robot) bool { return true },
		Disable:          disableAccount,
		DeletesIfRefused: true,
		DisabledState:    "disabled; a Robot that adopts it again needs disable: false",

		// Removing a duration that Harbor never accepted must not end the expiry of an adopted account.
		ManagedOnceApplied: lifecycle.Fields{"duration"},
	}
}

// robotQuery finds a robot by its name without the prefix. Without a level Harbor lists those of level system only.
func robotQuery(want robotBody) url.Values {
	query := harborclient.Exactly("name", want.fullName())
	if want.project != "" {
		query.Set("q", "Level=project,ProjectID="+want.projectID+","+query.Get("q"))
	}
	return query
}

// Desired returns the robot that the resource asks for.
func (*robots) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Robot) (robotBody, outcome.Outcome) {
	want, tokenKnown := robotWithoutPermissions(ctx, refs, o)
	for i, p := range o.Spec.Permissions {
		permission := robotPermission{Kind: p.Kind, Namespace: "*"}
		if p.Kind == "system" {
			permission.Namespace = "/"
		} else if p.ProjectRef != nil {
			project, wait := refs.Project(ctx, fmt.Sprintf("spec.permissions[%d].projectRef", i), *p.ProjectRef, lifecycle.OwnNamespace)
			if wait.Stops() {
				return want, wait
			}
			if permission.Namespace = project.Name; want.Level == "project" {
				want.projectID, want.project = project.ID, project.Name
			}
		}
		for _, a := range p.Access {
			permission.Access = append(permission.Access, robotAccess{Resource: a.Resource, Action: a.Action})
		}
		want.Permissions = append(want.Permissions, permission)
	}
	return want, tokenKnown
}

// robotWithoutPermissions returns the part of the desired robot that depends on no Project.
// The outcome stops if the token cannot be managed. The other fields are valid even then.
func robotWithoutPermissions(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Robot) (robotBody, outcome.Outcome) {
	want := robotBody{Name: o.HarborName(), Description: o.Spec.Description, Level: o.Spec.Level, Disable: o.Spec.Disable, Duration: cmp.Or(o.Spec.Duration, -1)}
	want.now = refs.Now()
	want.appliedDuration = o.Status.AppliedDuration
	if o.Status.ExpiresAt != nil && slices.Contains(o.Status.Ownership.Managed, "duration") {
		want.recordedExpiry = o.Status.ExpiresAt.Time
	}
	refs.FollowSetting(ctx, robotPrefix)

	result := checkSecretNames(o)
	if o.Spec.TokenFrom != nil && !result.Stops() {
		want.givenToken, result = refs.Secret(ctx, "spec.tokenFrom", *o.Spec.TokenFrom, "secret")
	}
	if result.Stops() {
		return want, result
	}

	secret, result := readTokenSecret(ctx, refs, o)
	want.made = issueTime(o, secret)
	return want, result
}

// Find reads the robot.
func (r *robots) Find(ctx context.Context, id string, want robotBody) (string, robotBody, error) {
	if id == "" && r.harbor.HasCache() {
		live, listed, err := r.findInProject(ctx, want)
		if err != nil {
			return "", robotBody{}, err
		}
		if listed {
			r.live = live
			return r.id(live), live, nil
		}
	}

	found, live, err := r.collection.Find(ctx, id, want)
	if err == nil && id != "" && !strings.HasSuffix(live.Name, "$"+want.fullName()) && (want.project == "" || want.projectID != "") {
		// The prefix is a setting, so only Harbor's exact search tells "bot-" + "ci" from "robot$" + "my-ci".
		if found, _, err = r.collection.Find(ctx, "", want); err == nil && found != id {
			err = harborclient.Missing("/robots/" + id)
		}
	}
	r.live = live
	return found, live, err
}

// findInProject looks among the first robots of the project, so that a plan needs one request for all of them.
// Within a project the end of a name is unique, because only the project is followed by a plus sign.
// The caller goes on to search by name, so it returns only the error of a gateway, which that search would get too.
func (r *robots) findInProject(ctx context.Context, want robotBody) (live robotBody, found bool, err error) {
	if want.projectID == "" {
		return robotBody{}, false, nil
	}

	query := url.Values{"q": {"Level=project,ProjectID=" + want.projectID}}
	listed, err := harborclient.Best[robotBody](ctx, r.harbor, "/robots", query)
	if failure, ok := errors.AsType[*harborclient.Error](err); ok && failure.Status >= http.StatusBadGateway {
		return robotBody{}, false, err
	}

	live, err = harborclient.First(listed, "/robots", func(entry robotBody) bool { return r.is(entry, want) })
	return live, err == nil, nil
}

// Create makes the robot, and keeps its token for the Secret.
func (r *robots) Create(ctx context.Context, want robotBody) (string, error) {
	var made tokenBody
	id, err := r.harbor.Post(ctx, "/robots", want, &made)
	r.token = made.Secret

	if want.Level == "project" && refusedWith(err, harborclient.Forbidden, "denied") {
		const hint = "if the connection logs in as a system robot, the likely cause is Harbor's version: " +
			"such a robot needs Harbor 2.14.1 or later to create project robots"

		return id, withVersionHint(ctx, r.harbor, err, "2.14.1", hint)
	}

	return id, err
}

// Update changes the robot. What is left out of the request would be lost, except for the duration.
func (r *robots) Update(ctx context.Context, id string, live, want robotBody) error {
	want.Name, want.Duration = live.Name, want.days(live)
	if want.Disable == nil {
		want.Disable = live.Disable
	}
	if len(want.Permissions) == 0 {
		want.Permissions = []robotPermission{noPermission(want.project)}
	}
	if err := r.harbor.Put(ctx, "/robots/"+id, want); err != nil {
		return err
	}
	r.live.Duration, r.live.Disable = want.Duration, want.Disable
	return nil
}

func robotFields() fields[robotBody] {
	return fields[robotBody]{
		plain("description", func(b *robotBody) *string { return &b.Description }),
		optional("disable", func(b *robotBody) **bool { return &b.Disable }),
		compared("permissions", func(b *robotBody) *[]robotPermission { return &b.Permissions }, func(live, want []robotPermission) bool {
			return maps.Equal(rights(live), rights(want))
		}).shownAs(describePermissions),
		{
			name:  "duration",
			equal: func(live, want robotBody) bool { return live.Duration == want.days(live) },
			keep:  func(_ robotBody, want *robotBody) { want.keepsExpiry = true },
		},
	}
}
