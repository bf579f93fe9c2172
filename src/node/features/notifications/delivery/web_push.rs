//! Builds the request for a push service: its headers by RFC 8030, the encryption by RFC 8291, and the token that
//! identifies the chat by RFC 8292.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use bytes::Bytes;
use chat_common::lock::lock;
use chat_common::outbound::{self, BoxError, Destination};
use chat_protocol::fact::targets::{PushKey, TargetAddress};
use chat_protocol::{Refusal, Ts};
use http::Request;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};
use ring::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::agreement::{ECDH_P256, EphemeralPrivateKey, UnparsedPublicKey, agree_ephemeral};
use ring::error::Unspecified;
use ring::hmac;
use ring::rand::{SystemRandom, generate};
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING as ES256, EcdsaKeyPair, KeyPair};
use serde_json::json;

use super::Sending;
use crate::features::notifications::NotificationState;
use crate::features::notifications::content::Content;

/// Seconds for which a service keeps a push while the device is off: a day.
const TTL_S: u32 = 86_400;

/// The same for a page: two rounds. A phone that comes back later gets the next round, if the page is still open.
const PAGE_TTL_S: u32 = 600;

/// Maximum bytes of a payload. Services must take 3,993, but Firefox on Android gets less through its relay.
const PAYLOAD_BYTES_MAX: usize = 2_000;

/// The size of a record that the header names. It has to exceed the only record.
const RECORD_BYTES: u32 = 4_096;

const AUTH_BYTES: usize = 16;

/// A token is valid for half of the day that RFC 8292 allows, so that wrong clocks do not matter. Apple asks that it be
/// renewed at most once an hour.
const TOKEN_VALID_S: i64 = 12 * 3600;
const TOKEN_REUSED: Duration = Duration::from_hours(1);

/// The values of the header `Authorization`, each with the time of its making, by key, service and contact.
#[derive(Default)]
pub struct Tokens(Mutex<HashMap<String, (Ts, String)>>);

/// The keys of a browser's subscription.
struct Subscription {
    public: Vec<u8>,
    auth: Vec<u8>,
}

pub fn new_push_key() -> Option<PushKey> {
    let random = SystemRandom::new();
    let pkcs8 = EcdsaKeyPair::generate_pkcs8(&ES256, &random).ok()?;
    let pair = EcdsaKeyPair::from_pkcs8(&ES256, pkcs8.as_ref(), &random).ok()?;
    Some(PushKey {
        public: BASE64.encode(pair.public_key()),
        pkcs8: BASE64.encode(pkcs8),
    })
}

/// Checks the keys of a subscription, and returns them in base64url without padding.
pub fn check_subscription(p256dh: &str, auth: &str) -> Result<(String, String), Refusal> {
    let subscription = Subscription::parse(p256dh, auth)?;
    let tried = subscription.encrypt(b"");
    tried.map_err(|_| Refusal::field("p256dh", "is not a P-256 public key"))?;
    let Subscription { public, auth } = subscription;
    Ok((BASE64.encode(public), BASE64.encode(auth)))
}

pub fn request(
    destination: &mut Destination,
    sending: &Sending<'_>,
    notifier: &NotificationState,
) -> Result<Request<Bytes>, BoxError> {
    let TargetAddress::Web { p256dh, auth, .. } = &sending.target.address else {
        return Err("the device has no push subscription".into());
    };
    let subscription = Subscription::parse(p256dh, auth)?;
    let key = sending.key.as_ref().ok_or("the device's key is unknown")?;
    let web_url = sending.web_url.as_deref();
    let service = destination.url.origin();
    let contact = notifier.options().contact.as_deref().or(web_url);
    let token = notifier
        .tokens
        .get(key, &service.ascii_serialization(), contact, sending.now);
    destination.login = Some(token.ok_or("cannot sign with the device's key")?);
    let payload = payload(sending);
    let body = subscription.encrypt(payload.as_bytes());
    // There is no `Topic`, with which a service would replace a waiting push by the next: Google delays replaceable
    // messages after a burst of 20, and keeps only four of them for a device that is off.
    let request = outbound::post(destination)
        .header(CONTENT_TYPE, "application/octet-stream")
        .header(CONTENT_ENCODING, "aes128gcm")
        .header(
            "ttl",
            if sending.content.is_urgent() {
                PAGE_TTL_S
            } else {
                TTL_S
            },
        )
        .header("urgency", "high");
    Ok(request.body(body.map_err(|_| "cannot encrypt for the device")?.into())?)
}

/// Returns the payload in the declarative form, which Safari shows without the web app's service worker.
fn payload(sending: &Sending<'_>) -> String {
    let content = sending.content;
    let mut alert = content.alert(sending.target.text);
    loop {
        // Safari on macOS plays a sound only if `silent` is given.
        let mut shown = json!({"title": alert.title, "tag": alert.tag, "silent": matches!(content, Content::Resolved(_))});
        if let Some(body) = &alert.body {
            shown["body"] = json!(body);
        }
        if content.is_urgent() {
            shown["requireInteraction"] = json!(true);
            shown["renotify"] = json!(true);
        }
        // The service worker takes the token from the link, because a storm's token is too long to stand here twice.
        match (sending.link(&alert), &sending.ack_token) {
            (Some(link), _) => shown["navigate"] = json!(link),
            (None, Some(token)) => shown["data"]["ack"] = json!(token),
            (None, None) => {}
        }
        if let Some(label) = &alert.label {
            shown["data"]["room"] = json!(label);
        }
        let mut payload = json!({"web_push": 8030, "notification": shown});
        if let Some(unread) = sending.unread.map(|count| count.max(1)) {
            // The standard has it here. Safari 18 reads it from the notification.
            payload["app_badge"] = json!(unread);
            payload["notification"]["app_badge"] = json!(unread.to_string());
        }
        let payload = payload.to_string();
        let body = alert.body.as_mut().filter(|body| body.chars().count() > 1);
        let Some(body) = body.filter(|_| payload.len() > PAYLOAD_BYTES_MAX) else {
            return payload;
        };
        let half = body.chars().take((body.chars().count() - 1) / 2);
        *body = half.chain(['…']).collect();
    }
}

impl Subscription {
    fn parse(p256dh: &str, auth: &str) -> Result<Subscription, Refusal> {
        // Some apps write base64 with padding, or in its other alphabet.
        let decode = |field: &str, text: &str| {
            let text = text
                .trim_end_matches('=')
                .replace('+', "-")
                .replace('/', "_");
            BASE64
                .decode(text)
                .map_err(|_| Refusal::field(field, "is not in base64url"))
        };
        let public = decode("p256dh", p256dh)?;
        let auth = decode("auth", auth)?;
        match auth.len() {
            AUTH_BYTES => Ok(Subscription { public, auth }),
            _ => Err(Refusal::field(
                "auth",
                format!("must have {AUTH_BYTES} bytes"),
            )),
        }
    }

    /// Encrypts with a new key and a new salt.
    fn encrypt(&self, payload: &[u8]) -> Result<Vec<u8>, Unspecified> {
        let random = SystemRandom::new();
        let private = EphemeralPrivateKey::generate(&ECDH_P256, &random)?;
        let public = private.compute_public_key()?;
        let salt: [u8; 16] = generate(&random)?.expose();
        let browser = UnparsedPublicKey::new(&ECDH_P256, &self.public);
        agree_ephemeral(private, &browser, |shared_secret| {
            self.encrypt_with(shared_secret, public.as_ref(), &salt, payload)
        })?
    }

    /// Returns the header and the only record of `aes128gcm` (RFC 8188).
    fn encrypt_with(
        &self,
        shared_secret: &[u8],
        own_public: &[u8],
        salt: &[u8],
        payload: &[u8],
    ) -> Result<Vec<u8>, Unspecified> {
        let info = [&b"WebPush: info\0"[..], &self.public, own_public].concat();
        let material = hkdf(&self.auth, shared_secret, &info);
        let key = hkdf(salt, material.as_ref(), b"Content-Encoding: aes128gcm\0");
        let nonce = hkdf(salt, material.as_ref(), b"Content-Encoding: nonce\0");
        let key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, &key.as_ref()[..16])?);
        let nonce = Nonce::try_assume_unique_for_key(&nonce.as_ref()[..12])?;
        // The byte 2 ends the last record.
        let mut record = [payload, &[2]].concat();
        key.seal_in_place_append_tag(nonce, Aad::empty(), &mut record)?;
        let size = RECORD_BYTES.to_be_bytes();
        let key_length = [own_public.len() as u8];
        Ok([salt, &size, &key_length, own_public, &record].concat())
    }
}

/// Returns the first 32 bytes of HKDF with SHA-256.
fn hkdf(salt: &[u8], material: &[u8], info: &[u8]) -> hmac::Tag {
    let sign = |key: &[u8], data: &[u8]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), data);
    sign(sign(salt, material).as_ref(), &[info, &[1]].concat())
}

impl Tokens {
    fn get(&self, key: &PushKey, service: &str, contact: Option<&str>, now: Ts) -> Option<String> {
        let name = format!("{} {service} {contact:?}", key.public);
        let is_fresh = |(made, _): &(Ts, String)| made.is_within_last(TOKEN_REUSED, now);
        let mut tokens = lock(&self.0);
        if let Some((_, token)) = tokens.get(&name).filter(|known| is_fresh(known)) {
            return Some(token.clone());
        }
        let token = authorization(key, service, contact, now)?;
        tokens.retain(|_, known| is_fresh(known));
        tokens.insert(name, (now, token.clone()));
        Some(token)
    }
}

fn authorization(key: &PushKey, service: &str, contact: Option<&str>, now: Ts) -> Option<String> {
    let mut claims = json!({"aud": service, "exp": now.0 / 1_000_000 + TOKEN_VALID_S});
    if let Some(contact) = contact {
        claims["sub"] = json!(contact);
    }
    let header = BASE64.encode(r#"{"typ":"JWT","alg":"ES256"}"#);
    let signed = format!("{header}.{}", BASE64.encode(claims.to_string()));
    let pkcs8 = BASE64.decode(&key.pkcs8).ok()?;
    let random = SystemRandom::new();
    let pair = EcdsaKeyPair::from_pkcs8(&ES256, &pkcs8, &random).ok()?;
    let signature = BASE64.encode(pair.sign(&random, signed.as_bytes()).ok()?);
    Some(format!("vapid t={signed}.{signature}, k={}", key.public))
}

#[cfg(test)]
mod tests {
    use chat_protocol::fact::targets::Target;
    use chat_protocol::notify::TargetText;
    use chat_protocol::paging::AckToken;
    use chat_protocol::time::micros;
    use ring::signature::{self, ECDSA_P256_SHA256_FIXED};

    use super::*;
    use crate::features::notifications::content::Excerpt;
    use crate::features::notifications::content::tests::excerpt;

    /// The browser's keys in the example of RFC 8291.
    const P256DH: &str =
        "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
    const AUTH: &str = "BTBZMqHH6r4Tts7J_aSIgg";

    fn bytes(text: &str) -> Vec<u8> {
        BASE64.decode(text).unwrap()
    }

    #[test]
    fn the_example_of_rfc_8291_gives_its_message() {
        let message = Subscription::parse(P256DH, AUTH).unwrap().encrypt_with(
            &bytes("kyrL1jIIOHEzg3sM2ZWRHDRB62YACZhhSlknJ672kSs"),
            &bytes("BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8"),
            &bytes("DGv6ra1nlYgDCS1FRnbzlw"),
            b"When I grow up, I want to be a watermelon",
        );
        let expected = "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml\
                        mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT\
                        pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN";
        assert_eq!(BASE64.encode(message.unwrap()), expected);
    }

    #[test]
    fn a_subscription_needs_a_point_of_the_curve_and_sixteen_bytes() {
        let padded = format!("{}==", AUTH.replace('_', "/"));
        let checked = check_subscription(P256DH, &padded).unwrap();
        assert_eq!(checked, (P256DH.to_owned(), AUTH.to_owned()));
        let beside_the_curve = P256DH.replace("Vxsr", "Vxss");
        for (p256dh, auth) in [
            (&*beside_the_curve, AUTH),
            ("", AUTH),
            ("?", AUTH),
            (P256DH, "AAAA"),
        ] {
            assert!(check_subscription(p256dh, auth).is_err(), "{p256dh} {auth}");
        }
    }

    #[test]
    fn a_token_is_signed_for_its_service_and_reused_for_an_hour() {
        let key = new_push_key().unwrap();
        let tokens = Tokens::default();
        let contact = Some("mailto:ops@chat.example");
        let at = |us| {
            tokens
                .get(&key, "https://push.example", contact, Ts(us))
                .unwrap()
        };
        let header = at(0);
        let (token, public) = header["vapid t=".len()..].split_once(", k=").unwrap();
        let (signed, signature) = token.rsplit_once('.').unwrap();
        let public = signature::UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, bytes(public));
        public.verify(signed.as_bytes(), &bytes(signature)).unwrap();
        let claims = bytes(signed.split_once('.').unwrap().1);
        assert_eq!(
            serde_json::from_slice::<serde_json::Value>(&claims).unwrap(),
            json!({"aud": "https://push.example", "exp": 43_200, "sub": contact})
        );
        assert_eq!(at(micros(TOKEN_REUSED) - 1), header);
        assert_ne!(at(micros(TOKEN_REUSED)), header);
    }

    fn payload_of(page: Excerpt, web_url: String, token_pages: usize) -> String {
        let pages = vec![page.id.clone(); token_pages];
        let token = AckToken::new(
            page.author_uid.clone(),
            page.author_uid.clone(),
            Ts(0),
            &pages,
        );
        let target = Target {
            address: TargetAddress::Ntfy {
                url: String::new(),
                token: None,
            },
            text: TargetText::All,
            only_urgent: false,
            page: None,
            added: Ts(0),
            signed_in_at: Ts(0),
            former_device: None,
            password_at: Ts(0),
        };
        payload(&Sending {
            target: &target,
            content: &Content::Urgent(vec![page]),
            web_url: Some(web_url),
            ack_token: Some(token.sign(&[0; 32])),
            key: None,
            unread: None,
            now: Ts(0),
        })
    }

    #[test]
    fn the_longest_names_and_text_fit_into_the_payload() {
        let mut longest = excerpt(&"𠀀".repeat(48), &"𠀀".repeat(300));
        longest.author = "𠀀".repeat(32);
        let web_url = format!("https://chat.example/{}/", "a".repeat(178));
        let payload = payload_of(longest, web_url, 1);
        assert!(payload.len() <= PAYLOAD_BYTES_MAX && payload.contains("𠀀…"));
    }

    #[test]
    fn the_token_of_a_storm_leaves_room_for_a_whole_text() {
        let text = "a".repeat(200);
        let payload = payload_of(
            excerpt("ops", &text),
            "https://chat.example/".to_owned(),
            300,
        );
        assert!(payload.len() <= PAYLOAD_BYTES_MAX && payload.contains(&text));
    }
}
