package harbor_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const day = 24 * time.Hour

// secret reads a Secret of the stage.
func (s *stage) secret(ctx context.Context, name string) *corev1.Secret {
	GinkgoHelper()
	secret := &corev1.Secret{}
	Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: name}, secret)).To(Succeed())
	return secret
}

// loginOf expects the Secret of a robot to have the name and the token that Harbor accepts, and returns the token.
func (s *stage) loginOf(ctx context.Context, o *v1alpha1.Robot) string {
	GinkgoHelper()
	secret, account := s.secret(ctx, o.Name+"-secret"), s.harbor.Objects("robots")[0]
	token := string(secret.Data["secret"])
	Expect(token).NotTo(BeEmpty())
	Expect(token).To(Equal(account["secret"]))
	Expect(string(secret.Data["username"])).To(Equal(account["name"]))
	Expect(o.Status.Username).To(Equal(account["name"]))
	return token
}

// later makes the operator's clock go.
func (s *stage) later(after time.Duration) {
	s.settings.Now = func() time.Time { return time.Now().Add(after) }
	s.restart()
}

// killed is a client of an operator that ends after some calls, or before it has the answer of the next one.
func killed(calls int64, after bool) client.Client {
	return world.Through(w.Live, func(_ context.Context, _ world.Call, send func() error) error {
		calls--
		if calls >= 0 {
			return send()
		}
		if calls == -1 && after {
			_ = send()
		}
		return world.ErrNoAnswer
	})
}

var _ = Describe("The token of a Robot", func() {
	begun := func(ctx context.Context, edit func(*v1alpha1.Robot)) (*stage, *v1alpha1.Robot) {
		GinkgoHelper()
		s, it := begin(ctx, "Robot")
		o := it.object.(*v1alpha1.Robot)
		edit(o)
		Expect(w.Live.Create(ctx, o)).To(Succeed())
		return s, o
	}
	asIs := func(*v1alpha1.Robot) {}

	It("is written into a Secret, and into one for imagePullSecrets", func(ctx context.Context) {
		s, o := begun(ctx, func(o *v1alpha1.Robot) { o.Spec.PullSecret = "pull" })
		s.ready(ctx, "Robot", o)
		token := s.loginOf(ctx, o)
		Expect(o.Status.Username).To(Equal("robot$alpha+puller"))
		Expect(writes(s.harbor.Requests())).To(Equal([]string{"POST /robots"}), "Harbor gives a token with the account")

		pull := s.secret(ctx, "pull")
		Expect(pull.Type).To(Equal(corev1.SecretTypeDockerConfigJson))
		var config struct {
			Auths map[string]struct{ Username, Password string }
		}
		Expect(json.Unmarshal(pull.Data[corev1.DockerConfigJsonKey], &config)).To(Succeed())
		at, err := url.Parse(s.harbor.URL)
		Expect(err).NotTo(HaveOccurred())
		Expect(config.Auths).To(HaveLen(2))
		for _, host := range []string{fakeharbor.RegistryURL, at.Host} {
			Expect(config.Auths[host].Username).To(Equal("robot$alpha+puller"))
			Expect(config.Auths[host].Password).To(Equal(token))
		}
		s.ready(ctx, "Robot", o)
		Expect(s.harbor.Requests()).To(HaveLen(2), "what is in the Secrets is good")
	})

	It("is replaced when its Secret is deleted, in both Secrets", func(ctx context.Context) {
		s, o := begun(ctx, func(o *v1alpha1.Robot) { o.Spec.PullSecret = "pull" })
		s.ready(ctx, "Robot", o)
		first := s.loginOf(ctx, o)
		Expect(w.Live.Delete(ctx, s.secret(ctx, "puller-secret"))).To(Succeed())
		s.ready(ctx, "Robot", o)
		second := s.loginOf(ctx, o)
		Expect(second).NotTo(Equal(first))
		Expect(string(s.secret(ctx, "pull").Data[corev1.DockerConfigJsonKey])).To(ContainSubstring(second))
	})

	It("is replaced when the answer that had it was lost", func(ctx context.Context) {
		s, o := begun(ctx, asIs)
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, After: true, Times: 1})
		_, err := s.pass(ctx, "Robot", o)
		Expect(err).NotTo(HaveOccurred())
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPatch, After: true, Times: 1})
		_, err = s.pass(ctx, "Robot", o)
		Expect(err).NotTo(HaveOccurred())
		says(o, metav1.ConditionUnknown, v1alpha1.ReasonHarborUnavailable)
		s.restart()
		s.ready(ctx, "Robot", o)
		s.loginOf(ctx, o)
	})

	It("is that of the new account when the old one is gone", func(ctx context.Context) {
		s, o := begun(ctx, asIs)
		s.ready(ctx, "Robot", o)
		s.harbor.Remove("robots")
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, After: true, Times: 1})
		_, err := s.pass(ctx, "Robot", o)
		Expect(err).NotTo(HaveOccurred())
		s.ready(ctx, "Robot", o)
		s.loginOf(ctx, o)
	})

	It("is replaced when a third of its time is left, and the account lives on", func(ctx context.Context) {
		s, o := begun(ctx, func(o *v1alpha1.Robot) { o.Spec.Duration, o.Spec.DriftDetectionInterval = 30, &metav1.Duration{} })
		result, err := s.pass(ctx, "Robot", o)
		Expect(err).NotTo(HaveOccurred())
		Expect(result.RequeueAfter).To(BeNumerically("~", 20*day, time.Minute))
		first := s.loginOf(ctx, o)
		s.harbor.Requests()

		s.later(20*day - time.Hour)
		s.ready(ctx, "Robot", o)
		Expect(writes(s.harbor.Requests())).To(BeEmpty())

		s.later(20*day + time.Hour)
		result, err = s.pass(ctx, "Robot", o)
		Expect(err).NotTo(HaveOccurred())
		Expect(result.RequeueAfter).To(BeNumerically("~", 20*day, 2*time.Hour))
		Expect(s.loginOf(ctx, o)).NotTo(Equal(first))
		Expect(o.Status.ExpiresAt.Time).To(BeTemporally("~", time.Now().Add(50*day), time.Minute))
		Expect(s.harbor.Objects("robots")[0]["expires_at"]).To(BeNumerically("~", o.Status.ExpiresAt.Unix(), 1))
		s.harbor.Requests()
		s.ready(ctx, "Robot", o)
		Expect(writes(s.harbor.Requests())).To(BeEmpty())
	})

	It("is good wherever the operator was killed", Label("slow"), func(ctx context.Context) {
		s, _ := begin(ctx, "Robot")
		for call := range int64(28) {
			o := s.robot(fmt.Sprint("puller", call))
			o.Spec.Duration = 30
			Expect(w.Live.Create(ctx, o)).To(Succeed())
			for _, after := range []time.Duration{0, 20*day + time.Hour} {
				s.settings.Client = killed(call/2, call%2 == 1)
				s.later(after)
				_, _ = s.pass(ctx, "Robot", o)
				s.settings.Client = w.Live
				s.restart()
				s.ready(ctx, "Robot", o)
				Expect(s.harbor.Objects("robots")).To(HaveLen(1))
				s.loginOf(ctx, o)
			}
			s.harbor.Remove("robots")
		}
	})

	It("takes nothing from a Secret of another owner, and costs no token while that is in the way", func(ctx context.Context) {
		s, it := begin(ctx, "Robot")
		theirs := &corev1.Secret{ObjectMeta: s.at("puller-secret"), StringData: map[string]string{"secret": "", "theirs": "kept"}}
		Expect(w.Live.Create(ctx, theirs)).To(Succeed())
		o := it.object.(*v1alpha1.Robot)
		Expect(w.Live.Create(ctx, o)).To(Succeed())
		for range 2 {
			_, err := s.pass(ctx, "Robot", o)
			Expect(err).NotTo(HaveOccurred())
			Expect(says(o, metav1.ConditionFalse, v1alpha1.ReasonConflict)).To(ContainSubstring("puller-secret"))
		}
		Expect(s.secret(ctx, "puller-secret").ResourceVersion).To(Equal(theirs.ResourceVersion))
		Expect(writes(s.harbor.Requests())).To(Equal([]string{"POST /robots"}))
		Expect(w.Live.Delete(ctx, theirs)).To(Succeed())
		s.ready(ctx, "Robot", o)
		s.loginOf(ctx, o)
	})

	DescribeTable("goes into no Secret that the Robot may not write", func(ctx context.Context, edit func(*v1alpha1.Robot), reason string) {
		s, o := begun(ctx, edit)
		_, err := s.pass(ctx, "Robot", o)
		Expect(err).NotTo(HaveOccurred())
		says(o, metav1.ConditionFalse, reason)
		Expect(s.harbor.Objects("robots")).To(BeEmpty())
	},
		Entry("one of another namespace", func(o *v1alpha1.Robot) {
			o.Spec.SecretRef = &v1alpha1.SecretReference{Name: "token", Namespace: "kube-system"}
		}, v1alpha1.ReasonReferenceRefused),
		Entry("one for both", func(o *v1alpha1.Robot) { o.Spec.PullSecret = "puller-secret" }, v1alpha1.ReasonInvalidSpec),
	)

	It("stays good when Harbor's prefix changes, which renames the account", func(ctx context.Context) {
		s, o := begun(ctx, asIs)
		s.ready(ctx, "Robot", o)
		token := s.loginOf(ctx, o)
		s.harbor.Change("configurations", func(o fakeharbor.Object) { o["robot_name_prefix"] = "bot-" })
		s.harbor.Change("robots", func(account fakeharbor.Object) { account["name"] = "bot-alpha+puller" })
		o.Spec.Description = "pulls"
		Expect(w.Live.Update(ctx, o)).To(Succeed())
		s.ready(ctx, "Robot", o)
		Expect(s.loginOf(ctx, o)).To(Equal(token))
	})

	It("is for one project, which cannot be changed", func(ctx context.Context) {
		_, o := begun(ctx, asIs)
		o.Spec.Permissions[0].Access = append(o.Spec.Permissions[0].Access, v1alpha1.RobotAccess{Resource: "repository", Action: "push"})
		Expect(w.Live.Update(ctx, o)).To(Succeed())
		o.Spec.Permissions[0].ProjectRef.Name = "beta"
		Expect(w.Live.Update(ctx, o)).To(MatchError(ContainSubstring("cannot be changed")))
	})
})
