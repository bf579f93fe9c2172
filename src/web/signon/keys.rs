//! The provider's public keys, and `ring` as the cryptography of `jsonwebtoken`. This code does no I/O.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::signature::{self, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind, Header};
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::Deserialize;
use serde_json::Value;

static RING: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(ErrorKind::UnsupportedAlgorithm.into()),
    verifier_factory: verifier,
    key_utils: KeyUtils::new_unimplemented(),
};

/// The document at the provider's `jwks_uri`.
#[derive(Deserialize)]
pub struct KeyDocument {
    /// Authentik without a signing key publishes `{}`.
    #[serde(default)]
    keys: Vec<Value>,
}

/// The keys for RS256 and ES256. Providers also publish keys for other algorithms and for encryption.
pub struct KeySet(Vec<Key>);

struct Key {
    id: Option<String>,
    algorithm: Algorithm,
    public: DecodingKey,
}

impl KeySet {
    pub fn new(document: &KeyDocument) -> KeySet {
        // This fails after the first time, and if a program that embeds the bridge has chosen its own cryptography.
        let _ = RING.install_default();
        KeySet(document.keys.iter().filter_map(Key::parse).collect())
    }

    /// Returns the keys that may have signed a token with this header. Keys and URLs in the header itself never count.
    pub fn candidates<'a>(&'a self, header: &'a Header) -> impl Iterator<Item = &'a DecodingKey> {
        let fits = |key: &&Key| {
            let is_named = header.kid.is_none() || key.id.is_none() || key.id == header.kid;
            key.algorithm == header.alg && is_named
        };
        self.0.iter().filter(fits).map(|key| &key.public)
    }

    pub fn has(&self, id: &str) -> bool {
        self.0.iter().any(|key| key.id.as_deref() == Some(id))
    }
}

impl Key {
    fn parse(jwk: &Value) -> Option<Key> {
        let text = |name: &str| jwk.get(name).and_then(Value::as_str);
        // Some providers pad their base64, or put a zero before a number. `ring` accepts neither.
        let unpadded = |name: &str| text(name).map(|text| text.trim_end_matches('='));
        let number = |name: &str| {
            let bytes = URL_SAFE_NO_PAD.decode(unpadded(name)?).ok()?.into_iter();
            Some(bytes.skip_while(|byte| *byte == 0).collect::<Vec<u8>>())
        };
        let (name, algorithm, public) = match (text("kty")?, text("crv")) {
            ("RSA", _) => {
                let key = DecodingKey::from_rsa_raw_components(&number("n")?, &number("e")?);
                ("RS256", Algorithm::RS256, key)
            }
            ("EC", Some("P-256")) => {
                let key = DecodingKey::from_ec_components(unpadded("x")?, unpadded("y")?);
                ("ES256", Algorithm::ES256, key.ok()?)
            }
            _ => return None,
        };
        let signs = text("use").is_none_or(|purpose| purpose == "sig");
        (signs && text("alg").is_none_or(|only| only == name)).then(|| Key {
            id: text("kid").map(str::to_owned),
            algorithm,
            public,
        })
    }
}

struct RingVerifier(Algorithm, DecodingKey);

fn verifier(
    algorithm: &Algorithm,
    key: &DecodingKey,
) -> jsonwebtoken::errors::Result<Box<dyn JwtVerifier>> {
    Ok(Box::new(RingVerifier(*algorithm, key.clone())))
}

impl Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signed: &Vec<u8>) -> Result<(), signature::Error> {
        let verified = match (self.0, self.1.kind()) {
            (Algorithm::RS256, DecodingKeyKind::RsaModulusExponent { n, e }) => {
                RsaPublicKeyComponents { n, e }.verify(&RSA_PKCS1_2048_8192_SHA256, message, signed)
            }
            (Algorithm::ES256, DecodingKeyKind::SecretOrDer(point)) => {
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(message, signed)
            }
            _ => Err(ring::error::Unspecified),
        };
        verified.map_err(|_| signature::Error::new())
    }
}

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.0
    }
}
