//! Checks an ID token by section 3.1.3.7 of OpenID Connect Core. `jsonwebtoken` checks the signature, `iss`, `aud`,
//! `exp` and `nbf`; this file adds what OpenID Connect asks beyond a JWT.

use jsonwebtoken::errors::{Error, ErrorKind};
use jsonwebtoken::{Algorithm, Validation};
use serde_json::Value;

use super::claims::ClaimSet;
use super::cookie::STARTED_SECONDS;
use super::keys::KeySet;

/// How far the clocks of the provider and the bridge may differ, in seconds.
const LEEWAY_SECONDS: u64 = 60;

/// Google documents that its tokens name their issuer in either way.
const GOOGLE: [&str; 2] = ["https://accounts.google.com", "accounts.google.com"];

pub struct Expected<'a> {
    pub issuer: &'a str,
    pub client_id: &'a str,
    pub nonce: &'a str,
    /// Seconds since 1970.
    pub now: u64,
}

/// The reason why a token is rejected. Each text goes on after "the provider's ID token".
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadToken {
    #[error("cannot be read; it must be signed, and not encrypted")]
    Unreadable,
    #[error("is signed with {0:?}; give the provider a key for RS256 or ES256")]
    Algorithm(Algorithm),
    /// The provider may have a new key.
    #[error("is signed with a key that the provider does not list")]
    UnknownKey,
    #[error("has a wrong signature")]
    Signature,
    #[error("is from another issuer")]
    Issuer,
    #[error("is for another client")]
    Audience,
    #[error("belongs to another sign-in")]
    Nonce,
    #[error("is too old or from the future; compare the clocks of the provider and the bridge")]
    Time,
    #[error("has no valid claim {0}")]
    Missing(String),
}

pub fn verify(token: &str, keys: &KeySet, expected: &Expected<'_>) -> Result<ClaimSet, BadToken> {
    let claims = decode(token, keys, expected)?;
    let text = |name: &str| claims.get(name).and_then(Value::as_str);
    // The library also accepts a list of issuers.
    if text("iss").is_none() {
        return Err(BadToken::Issuer);
    }
    // A token for several clients counts only if it says that it was issued to this one.
    let audiences = claims.get("aud").and_then(Value::as_array);
    let needs_party = claims.contains_key("azp") || audiences.is_some_and(|all| all.len() > 1);
    if needs_party && text("azp") != Some(expected.client_id) {
        return Err(BadToken::Audience);
    }
    if text("nonce") != Some(expected.nonce) {
        return Err(BadToken::Nonce);
    }
    let issued = claims.get("iat").and_then(Value::as_f64);
    let issued = issued.ok_or_else(|| BadToken::Missing("iat".to_owned()))? as u64;
    let earliest = expected
        .now
        .saturating_sub(STARTED_SECONDS + LEEWAY_SECONDS);
    if !(earliest..=expected.now + LEEWAY_SECONDS).contains(&issued) {
        return Err(BadToken::Time);
    }
    Ok(claims)
}

fn decode(token: &str, keys: &KeySet, expected: &Expected<'_>) -> Result<ClaimSet, BadToken> {
    let header = jsonwebtoken::decode_header(token).map_err(|_| BadToken::Unreadable)?;
    if !matches!(header.alg, Algorithm::RS256 | Algorithm::ES256) {
        return Err(BadToken::Algorithm(header.alg));
    }
    let mut validation = Validation::new(header.alg);
    validation.leeway = LEEWAY_SECONDS;
    validation.validate_nbf = true;
    validation.set_required_spec_claims(&["iss", "sub", "aud", "exp"]);
    validation.set_audience(&[expected.client_id]);
    if expected.issuer == GOOGLE[0] {
        validation.set_issuer(&GOOGLE);
    } else {
        validation.set_issuer(&[expected.issuer]);
    }
    for key in keys.candidates(&header) {
        match jsonwebtoken::decode::<ClaimSet>(token, key, &validation) {
            Ok(token) => return Ok(token.claims),
            Err(error) if matches!(error.kind(), ErrorKind::InvalidSignature) => {}
            Err(error) => return Err(explain(&error)),
        }
    }
    if header.kid.is_some_and(|id| keys.has(&id)) {
        Err(BadToken::Signature)
    } else {
        Err(BadToken::UnknownKey)
    }
}

fn explain(error: &Error) -> BadToken {
    match error.kind() {
        ErrorKind::InvalidIssuer => BadToken::Issuer,
        ErrorKind::InvalidAudience => BadToken::Audience,
        ErrorKind::ExpiredSignature | ErrorKind::ImmatureSignature => BadToken::Time,
        ErrorKind::MissingRequiredClaim(name) | ErrorKind::InvalidClaimFormat(name) => {
            BadToken::Missing(name.clone())
        }
        _ => BadToken::Unreadable,
    }
}

#[cfg(test)]
mod tests {
    use base64::Engine;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;
    use ring::rand::SystemRandom;
    use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
    use serde_json::json;

    use super::*;

    const ISSUER: &str = "https://id.example.org";

    struct Signer(EcdsaKeyPair);

    impl Signer {
        fn new() -> Signer {
            let algorithm = &ECDSA_P256_SHA256_FIXED_SIGNING;
            let random = SystemRandom::new();
            let document = EcdsaKeyPair::generate_pkcs8(algorithm, &random).unwrap();
            Signer(EcdsaKeyPair::from_pkcs8(algorithm, document.as_ref(), &random).unwrap())
        }

        fn jwk(&self, more: Value) -> Value {
            let (x, y) = self.0.public_key().as_ref()[1..].split_at(32);
            let [x, y] = [x, y].map(|part| URL_SAFE_NO_PAD.encode(part));
            merged(json!({"kty": "EC", "crv": "P-256", "x": x, "y": y}), more)
        }

        fn sign(&self, header: Value, claims: Value) -> String {
            let now = jsonwebtoken::get_current_timestamp();
            let good = json!({"iss": ISSUER, "sub": "1", "aud": "chat", "nonce": "n", "iat": now, "exp": now + 300});
            let parts = [
                merged(json!({"alg": "ES256"}), header),
                merged(good, claims),
            ];
            let text = parts.map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
            let text = text.join(".");
            let signed = self.0.sign(&SystemRandom::new(), text.as_bytes()).unwrap();
            format!("{text}.{}", URL_SAFE_NO_PAD.encode(signed))
        }
    }

    /// A null in `changes` removes the field.
    fn merged(mut base: Value, changes: Value) -> Value {
        let fields = base.as_object_mut().unwrap();
        fields.extend(changes.as_object().unwrap().clone());
        fields.retain(|_, value| !value.is_null());
        base
    }

    fn problem(issuer: &str, keys: &[Value], token: &str) -> Option<BadToken> {
        let keys = KeySet::new(&serde_json::from_value(json!({"keys": keys})).unwrap());
        let expected = Expected {
            issuer,
            client_id: "chat",
            nonce: "n",
            now: jsonwebtoken::get_current_timestamp(),
        };
        verify(token, &keys, &expected).err()
    }

    #[test]
    fn each_claim_of_the_standard_is_checked() {
        use BadToken::{Audience, Issuer, Nonce, Time};
        let signer = Signer::new();
        let now = jsonwebtoken::get_current_timestamp();
        let missing = |name: &str| Some(BadToken::Missing(name.to_owned()));
        for (claims, expected) in [
            (json!({}), None),
            (json!({"aud": ["chat"]}), None),
            (json!({"aud": ["wiki", "chat"], "azp": "chat"}), None),
            (json!({"iat": now + 50, "nbf": now + 50}), None),
            (json!({"exp": now - 5}), None),
            (json!({"aud": "wiki"}), Some(Audience)),
            (json!({"aud": []}), Some(Audience)),
            (json!({"aud": ["wiki", "chat"]}), Some(Audience)),
            (json!({"azp": "wiki"}), Some(Audience)),
            (json!({"iss": format!("{ISSUER}/")}), Some(Issuer)),
            (json!({"iss": [ISSUER]}), Some(Issuer)),
            (json!({"iss": GOOGLE[1]}), Some(Issuer)),
            (json!({"nonce": "m"}), Some(Nonce)),
            (json!({"nonce": null}), Some(Nonce)),
            (json!({"exp": now - 61}), Some(Time)),
            (json!({"nbf": now + 200}), Some(Time)),
            (json!({"iat": now + 200}), Some(Time)),
            (json!({"iat": now - 661}), Some(Time)),
            (json!({"iat": null}), missing("iat")),
            (json!({"exp": null}), missing("exp")),
            (json!({"aud": null}), missing("aud")),
            (json!({"iss": null}), missing("iss")),
            (json!({"sub": null}), missing("sub")),
        ] {
            let token = signer.sign(json!({}), claims.clone());
            let found = problem(ISSUER, &[signer.jwk(json!({}))], &token);
            assert_eq!(found, expected, "{claims}");
        }
    }

    #[test]
    fn google_may_leave_out_its_scheme() {
        let signer = Signer::new();
        for issuer in GOOGLE {
            let token = signer.sign(json!({}), json!({"iss": issuer}));
            assert_eq!(problem(GOOGLE[0], &[signer.jwk(json!({}))], &token), None);
        }
    }

    #[test]
    fn only_a_listed_signing_key_counts_and_unusable_keys_do_no_harm() {
        use BadToken::{Signature, UnknownKey, Unreadable};
        let old = Signer::new();
        let new = Signer::new();
        let other = Signer::new();
        let keys = [
            json!({"kty": "OKP", "crv": "Ed25519", "x": "AA"}),
            json!({"kty": "RSA", "n": "not base64"}),
            json!(7),
            other.jwk(json!({"kid": "secret", "use": "enc"})),
            old.jwk(json!({"kid": "old"})),
            new.jwk(json!({"kid": "new", "use": "sig", "alg": "ES256"})),
        ];
        let symmetric = Some(BadToken::Algorithm(Algorithm::HS256));
        for (signer, header, expected) in [
            (&new, json!({"kid": "new"}), None),
            (&new, json!({}), None),
            (&new, json!({"kid": "old"}), Some(Signature)),
            (&new, json!({"kid": "new", "alg": "RS256"}), Some(Signature)),
            (&new, json!({"alg": "HS256"}), symmetric),
            (&new, json!({"alg": "none"}), Some(Unreadable)),
            (&new, json!({"crit": ["x"], "x": 1}), Some(Unreadable)),
            (&other, json!({"kid": "secret"}), Some(UnknownKey)),
            (
                &other,
                json!({"jwk": other.jwk(json!({}))}),
                Some(UnknownKey),
            ),
        ] {
            let token = signer.sign(header.clone(), json!({}));
            assert_eq!(problem(ISSUER, &keys, &token), expected, "{header}");
        }
    }
}
