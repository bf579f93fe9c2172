//! The claims that a provider or a proxy makes about a person, and the operator's rules that judge them. This code does no I/O.

use std::fmt;
use std::str::FromStr;

use chat_protocol::text::clean;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::failure::Failure;

/// Maximum bytes of a subject, as in the node. OpenID Connect allows 255 characters.
const SUBJECT_BYTES_MAX: usize = 512;

/// Maximum bytes of a claim that proposes a name, so that the cookie stays below the 4096 bytes that browsers keep.
const PROPOSAL_BYTES_MAX: usize = 256;

pub type ClaimSet = Map<String, Value>;

/// The claims of the ID token and of `userinfo`. They stay apart, so that `email_verified` of one never vouches for
/// `email` of the other.
#[derive(Debug)]
pub struct Claims(pub Vec<ClaimSet>);

/// A value of `--signon-allow`, `--signon-admin` or `--signon-external`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rule {
    Any,
    Claim { name: String, value: String },
}

#[derive(Clone, Debug)]
pub struct Rules {
    pub allow: Vec<Rule>,
    pub admin: Vec<Rule>,
    pub external: Vec<Rule>,
    /// Whether a verified address claims the imported person who has it.
    pub claims_imported: bool,
}

/// A person whom the rules admit. It has no groups, because long lists of them would not fit into a cookie.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub subject: String,
    /// The proposal for a new member's name. It may be empty.
    pub name: String,
    pub full_name: Option<String>,
    /// A verified address, if that may claim an imported person.
    pub email: Option<String>,
    /// `None` if sign-on changes no rank.
    pub admin: Option<bool>,
    /// `None` if no rule says whether the person is an external or a full member.
    pub external: Option<bool>,
}

impl Rules {
    pub fn admit(&self, claims: &Claims) -> Result<Person, Failure> {
        let is_subject = |text: &&str| {
            (1..=SUBJECT_BYTES_MAX).contains(&text.len()) && !text.contains(char::is_control)
        };
        let subject = claims.texts("sub").next().filter(is_subject);
        let subject = subject.ok_or_else(|| {
            Failure::untrusted(format!(
                "the user's id must be one line of 1 to {SUBJECT_BYTES_MAX} bytes"
            ))
        })?;
        let name = claims.proposal("preferred_username");
        let name = name
            .or_else(|| claims.proposal("email"))
            .unwrap_or_default();
        let matches = |rules: &[Rule]| rules.iter().any(|rule| rule.matches(claims));
        let left_out = |rules: &[Rule]| {
            let mut names = rules.iter().filter_map(Rule::claim);
            names
                .find(|name| claims.leaves_out(name))
                .map(str::to_owned)
        };
        let is_external = matches(&self.external);
        let is_allowed = is_external || matches(&self.allow);
        // An unknown list must not make a full member of an external one.
        let unknown = left_out(&self.external).filter(|_| !is_external);
        if let Some(claim) = unknown.or_else(|| left_out(&self.allow).filter(|_| !is_allowed)) {
            return Err(Failure::untrusted(format!(
                "the provider leaves out this person's {claim}, as Entra does beyond 200; a rule for a role avoids that"
            )));
        }
        if !is_allowed {
            let has = self.compared_claims(claims);
            tracing::info!(subject, user = name, has, "no --signon-allow matches");
            return Err(Failure::not_allowed(&name));
        }
        // `any`, or a rule for the whole domain, also matches a contractor who was taken out of their group. So only a
        // rule for another group promotes.
        let names_group = |rule: &Rule| {
            self.external
                .iter()
                .any(|external| [external.claim(), Some("groups")].contains(&rule.claim()))
        };
        let is_staff = self
            .allow
            .iter()
            .any(|rule| names_group(rule) && rule.matches(claims));
        if self.claims_imported && claims.verified_email().is_none() {
            tracing::info!(
                subject,
                "this sign-on claims no imported person: the provider has sent no email with email_verified or xms_edov"
            );
        }
        Ok(Person {
            subject: subject.to_owned(),
            name,
            full_name: claims.proposal("name"),
            email: claims.verified_email().filter(|_| self.claims_imported),
            external: (is_external || is_staff).then_some(is_external),
            // An unknown list is not an empty one, and demotes nobody.
            admin: Some(matches(&self.admin))
                .filter(|is| *is || (!self.admin.is_empty() && left_out(&self.admin).is_none())),
        })
    }

    /// Returns whether the set has every claim that a rule reads.
    pub fn can_judge(&self, set: &ClaimSet) -> bool {
        let has = |name: &str| claim(set, name).is_some_and(|value| !value.is_null());
        let rules = self.allow.iter().chain(&self.admin).chain(&self.external);
        let mut names = rules
            .filter_map(Rule::claim)
            .chain(self.claims_imported.then_some("email"));
        names.all(|name| has(name) && (name != "email" || has("email_verified")))
    }

    /// Lists the person's values of the claims that `allow` names, so that the operator sees why none matches.
    fn compared_claims(&self, claims: &Claims) -> String {
        let mut names: Vec<&str> = self.allow.iter().filter_map(Rule::claim).collect();
        names.sort_unstable();
        names.dedup();
        let listed = names.into_iter().map(|name| {
            let mut values: Vec<String> = claims.values(name).collect();
            values.sort_unstable();
            values.dedup();
            let is_unverified = name == "email" && !claims.0.iter().any(has_verified_email);
            let note = if is_unverified { " (not verified)" } else { "" };
            format!("{name}=[{}]{note}", values.join(" | "))
        });
        listed.collect::<Vec<_>>().join(" ")
    }
}

impl Rule {
    pub fn claim(&self) -> Option<&str> {
        match self {
            Rule::Any => None,
            Rule::Claim { name, .. } => Some(name),
        }
    }

    fn matches(&self, claims: &Claims) -> bool {
        match self {
            Rule::Any => true,
            Rule::Claim { name, value } if name == "email" => {
                let verified = claims.0.iter().filter(|set| has_verified_email(set));
                let mut addresses = verified.flat_map(|set| values_in(set, "email"));
                addresses.any(|address| address.eq_ignore_ascii_case(value))
            }
            Rule::Claim { name, value } => claims.values(name).any(|has| has == *value),
        }
    }
}

impl FromStr for Rule {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Rule, &'static str> {
        let parts = text.split_once('=');
        match parts.map(|(name, value)| (name.trim(), value.trim())) {
            None if text == "any" => Ok(Rule::Any),
            None | Some(("", _) | (_, "")) => {
                Err("expected a claim and its value, such as groups=staff")
            }
            Some((name, value)) => Ok(Rule::Claim {
                name: name.to_owned(),
                value: value.to_owned(),
            }),
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Rule::Any => f.write_str("any"),
            Rule::Claim { name, value } => write!(f, "{name}={value}"),
        }
    }
}

impl Claims {
    fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = String> {
        self.0.iter().flat_map(move |set| values_in(set, name))
    }

    fn texts<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter_map(move |set| set.get(name)?.as_str())
    }

    /// Returns whether the provider only points to the claim (OpenID Connect Core, 5.6.2).
    fn leaves_out(&self, name: &str) -> bool {
        let points = |set: &ClaimSet| {
            set.get("_claim_names")
                .is_some_and(|names| names.get(name).is_some())
                || (name == "groups" && set.contains_key("hasgroups"))
        };
        self.0.iter().any(points) && self.0.iter().all(|set| claim(set, name).is_none())
    }

    fn verified_email(&self) -> Option<String> {
        let mut verified = self.0.iter().filter(|set| has_verified_email(set));
        let address = verified.find_map(|set| set.get("email")?.as_str())?;
        let is_plain = address.len() <= PROPOSAL_BYTES_MAX && !address.contains(char::is_control);
        is_plain.then(|| address.to_owned())
    }

    fn proposal(&self, name: &str) -> Option<String> {
        let mut texts = self.texts(name).map(|text| clean(text.trim(), false));
        texts.find(|text| (1..=PROPOSAL_BYTES_MAX).contains(&text.len()))
    }
}

/// Finds a claim by its name, or else by a path such as Keycloak's `realm_access.roles`. Names may have dots too.
fn claim<'a>(set: &'a ClaimSet, name: &str) -> Option<&'a Value> {
    set.get(name).or_else(|| {
        let mut dots = name.match_indices('.').map(|(at, _)| at);
        dots.find_map(|at| claim(set.get(&name[..at])?.as_object()?, &name[at + 1..]))
    })
}

/// A claim is one value, a list of them, or an object whose keys are the values, as Zitadel's roles are.
fn values_in(set: &ClaimSet, name: &str) -> Vec<String> {
    let text = |value: &Value| match value {
        Value::String(text) => Some(text.clone()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    };
    match claim(set, name) {
        Some(Value::Array(list)) => list.iter().filter_map(text).collect(),
        Some(Value::Object(entries)) => {
            let held = entries
                .iter()
                .filter(|(_, value)| !matches!(value, Value::Null | Value::Bool(false)));
            held.map(|(key, _)| key.clone()).collect()
        }
        one => Vec::from_iter(one.and_then(text)),
    }
}

/// Some providers, such as Amazon Cognito, send the flag as a string. Microsoft Entra has `xms_edov` instead.
fn has_verified_email(set: &ClaimSet) -> bool {
    let flag = set.get("email_verified").or(set.get("xms_edov"));
    flag.is_some_and(|flag| {
        flag.as_bool() == Some(true) || matches!(flag.as_str(), Some("true" | "1"))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn entra_verifies_an_address_by_its_own_claim() {
        for (set, is_verified) in [
            (json!({"xms_edov": true}), true),
            (json!({"xms_edov": false}), false),
            (json!({"xms_edov": true, "email_verified": false}), false),
        ] {
            assert_eq!(
                has_verified_email(set.as_object().unwrap()),
                is_verified,
                "{set}"
            );
        }
    }

    fn admit(allow: &str, admin: &[&str], sets: &[Value]) -> Result<Person, Failure> {
        let rules = Rules {
            allow: vec![allow.parse().unwrap()],
            admin: admin.iter().map(|rule| rule.parse().unwrap()).collect(),
            external: Vec::new(),
            claims_imported: false,
        };
        let sets = sets.iter().map(|set| set.as_object().unwrap().clone());
        rules.admit(&Claims(sets.collect()))
    }

    #[test]
    fn a_rule_matches_a_whole_string_or_an_item_of_a_list() {
        for (rule, groups, is_admitted) in [
            ("groups=staff", json!("staff"), true),
            ("groups=staff", json!(["ops", 7, "staff"]), true),
            ("groups=cn=staff,dc=org", json!(["cn=staff,dc=org"]), true),
            ("groups=staff", json!(["Staff", "staff-alumni"]), false),
            ("groups=staff", json!({"staff": {"1": "example.org"}}), true),
            ("groups=staff", json!({"staff": false}), false),
            ("groups.a.b=staff", json!({"a.b": ["staff"]}), true),
            ("groups=true", json!(true), true),
            ("groups=true", json!(false), false),
            ("groups=staff", Value::Null, false),
            ("any", Value::Null, true),
        ] {
            let person = admit(rule, &[], &[json!({"sub": "1"}), json!({"groups": groups})]);
            assert_eq!(person.is_ok(), is_admitted, "{rule} for {groups}");
        }
    }

    #[test]
    fn an_address_counts_only_if_its_own_source_has_verified_it() {
        let with = |flag| json!({"sub": "1", "email": "Al@example.org", "email_verified": flag});
        let admits = |sets: &[Value]| admit("email=al@example.org", &[], sets).is_ok();
        assert!(admits(&[with(json!(true))]) && admits(&[with(json!("true"))]));
        assert!(!admits(&[with(json!(false))]) && !admits(&[with(json!("false"))]));
        let other = json!({"email": "mal@example.org", "email_verified": true});
        assert!(!admits(&[with(Value::Null), other]));
    }

    #[test]
    fn only_a_verified_address_claims_an_imported_person_and_only_if_the_operator_wants_that() {
        let address = |claims_imported, flag: bool| {
            let allow = vec![Rule::Any];
            let admin = Vec::new();
            let external = Vec::new();
            let rules = Rules {
                allow,
                admin,
                external,
                claims_imported,
            };
            let sets = [
                json!({"sub": "1", "email": "al@example.org", "email_verified": flag}),
                json!({"email_verified": true}),
            ];
            let sets = sets.map(|set| set.as_object().unwrap().clone());
            rules.admit(&Claims(sets.into())).unwrap().email
        };
        assert_eq!(address(true, true).as_deref(), Some("al@example.org"));
        assert_eq!((address(true, false), address(false, true)), (None, None));
    }

    #[test]
    fn the_rank_changes_only_with_a_rule_for_administrators() {
        let admin = |rules| admit("any", rules, &[json!({"sub": "1", "roles": ["a"]})]);
        assert_eq!(admin(&[]).unwrap().admin, None);
        assert_eq!(admin(&["roles=b"]).unwrap().admin, Some(false));
        assert_eq!(admin(&["roles=b", "roles=a"]).unwrap().admin, Some(true));
    }

    #[test]
    fn groups_that_the_provider_only_points_to_demote_nobody_and_are_named_in_a_refusal() {
        let sets = [json!({"sub": "1", "_claim_names": {"groups": "src1"}})];
        assert_eq!(admit("any", &["groups=admins"], &sets).unwrap().admin, None);
        let refusal = admit("groups=staff", &[], &sets).unwrap_err();
        assert!(refusal.message.contains("leaves out this person's groups"));
    }

    #[test]
    fn the_address_is_proposed_if_the_user_name_is_missing_or_too_long() {
        let long = "a".repeat(PROPOSAL_BYTES_MAX + 1);
        for (user, proposed) in [
            ("al", "al"),
            ("", "a@example.org"),
            (&long, "a@example.org"),
        ] {
            let set = json!({"sub": "1", "preferred_username": user, "email": "a@example.org"});
            assert_eq!(admit("any", &[], &[set]).unwrap().name, proposed);
        }
    }

    #[test]
    fn the_rules_can_judge_only_a_set_with_all_their_claims() {
        let rules = Rules {
            allow: vec![Rule::Any, "email=al@example.org".parse().unwrap()],
            admin: vec!["groups=admins".parse().unwrap()],
            external: Vec::new(),
            claims_imported: false,
        };
        let all = json!({"email": "bo@example.org", "email_verified": false, "groups": []});
        let all = all.as_object().unwrap();
        assert!(rules.can_judge(all));
        for missing in all.keys() {
            let mut set = all.clone();
            set.remove(missing);
            assert!(!rules.can_judge(&set), "{missing}");
        }
    }

    #[test]
    fn a_named_group_promotes_an_external_member_and_any_does_not() {
        let rules = Rules {
            allow: ["any", "hd=example.org", "groups=staff"]
                .map(|it| it.parse().unwrap())
                .into(),
            admin: Vec::new(),
            external: vec!["groups=contractors".parse().unwrap()],
            claims_imported: false,
        };
        let external = |groups: &[&str]| {
            let set = json!({"sub": "1", "hd": "example.org", "groups": groups})
                .as_object()
                .cloned();
            rules.admit(&Claims(Vec::from_iter(set))).unwrap().external
        };
        assert_eq!(external(&["contractors", "staff"]), Some(true));
        assert_eq!(external(&["staff"]), Some(false));
        assert_eq!([external(&[]), external(&["renamed"])], [None, None]);
    }

    #[test]
    fn a_subject_is_one_short_line() {
        let admits = |subject: &str| admit("any", &[], &[json!({"sub": subject})]).is_ok();
        assert!(admits(&"s".repeat(SUBJECT_BYTES_MAX)));
        assert!(!admits(&"s".repeat(SUBJECT_BYTES_MAX + 1)) && !admits("") && !admits("a\nb"));
    }

    #[test]
    fn a_rule_needs_a_claim_and_a_value() {
        for bad in ["", "staff", "groups=", "=staff", "all"] {
            assert!(bad.parse::<Rule>().is_err(), "{bad}");
        }
    }
}
