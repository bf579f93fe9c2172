//! Mutual TLS 1.3 between nodes. All nodes of a cluster share one key pair, derived from the cluster's secret; the
//! certificate is only a container for the key. A node that presents a different public key, or cannot sign with the
//! shared private key, does not know the secret.

use std::sync::Arc;

use chat_common::starttls::{CERTIFICATE_NAME, KeyVerifier, key_pair, public_key};
use chat_common::tls_provider::tls_provider;
use chat_protocol::cluster_secret::Secret;
use rustls::pki_types::ServerName;
use rustls::version::TLS13;
use rustls::{ClientConfig, Error, ServerConfig};

/// The TLS settings of a node: `server` for links that it accepts, `client` for links that it dials.
#[derive(Clone)]
pub struct PeerTls {
    pub server: Arc<ServerConfig>,
    pub client: Arc<ClientConfig>,
    pub name: ServerName<'static>,
}

/// The TLS settings could not be created. This should never happen, because every secret gives a valid key.
#[derive(Debug, thiserror::Error)]
pub enum LinkTlsError {
    #[error("the peer key is not accepted: {0}")]
    Key(#[from] rcgen::Error),
    #[error("the peer certificate is not accepted: {0}")]
    Tls(#[from] Error),
}

impl PeerTls {
    /// Creates the settings for a node of the cluster with this secret.
    ///
    /// # Errors
    /// If the libraries reject the key derived from the secret.
    pub fn new(secret: &Secret) -> Result<PeerTls, LinkTlsError> {
        let (key, pair) = key_pair(&secret.peer_seed())?;
        let params = rcgen::CertificateParams::new([CERTIFICATE_NAME.to_owned()])?;
        let certificate = params.self_signed(&pair)?.der().clone();

        let provider = tls_provider();
        let verifier = Arc::new(KeyVerifier::Only(public_key(&certificate)?));
        let chain = vec![certificate];
        let mut server = ServerConfig::builder_with_provider(provider.clone())
            .with_protocol_versions(&[&TLS13])?
            .with_client_cert_verifier(verifier.clone())
            .with_single_cert(chain.clone(), key.clone_key().into())?;
        // Disable session tickets, because a resumed session would not check the client's certificate.
        server.send_tls13_tickets = 0;
        let mut client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])?
            .dangerous()
            .with_custom_certificate_verifier(verifier)
            .with_client_auth_cert(chain, key.into())?;
        client.resumption = rustls::client::Resumption::disabled();
        Ok(PeerTls {
            server: Arc::new(server),
            client: Arc::new(client),
            name: ServerName::try_from(CERTIFICATE_NAME).expect("a fixed name is valid"),
        })
    }
}

#[cfg(test)]
mod tests {
    use rustls::{CertificateError, ClientConnection, ServerConnection};

    use super::*;

    fn secret(byte: char) -> Secret {
        Secret::new(byte.to_string().repeat(32).as_bytes()).unwrap()
    }

    /// Performs a handshake in memory. Returns the first error of the client or the server.
    fn shake_hands(client: Arc<ClientConfig>, server: Arc<ServerConfig>) -> Result<(), Error> {
        let name = ServerName::try_from(CERTIFICATE_NAME).unwrap();
        let mut client = ClientConnection::new(client, name).unwrap();
        let mut server = ServerConnection::new(server).unwrap();
        while client.is_handshaking() || server.is_handshaking() {
            let mut wire = Vec::new();
            client.write_tls(&mut wire).unwrap();
            server.read_tls(&mut &wire[..]).unwrap();
            server.process_new_packets()?;
            let mut wire = Vec::new();
            server.write_tls(&mut wire).unwrap();
            client.read_tls(&mut &wire[..]).unwrap();
            client.process_new_packets()?;
        }
        Ok(())
    }

    #[test]
    fn nodes_with_the_same_secret_trust_each_other() {
        let one = PeerTls::new(&secret('a'));
        let other = PeerTls::new(&secret('a'));
        shake_hands(one.unwrap().client, other.unwrap().server).unwrap();
    }

    #[test]
    fn a_node_with_another_secret_is_refused_by_client_and_server() {
        let ours = PeerTls::new(&secret('a'));
        let theirs = PeerTls::new(&secret('b'));
        let ours = ours.unwrap();
        let theirs = theirs.unwrap();
        let refused = Error::from(CertificateError::ApplicationVerificationFailure);
        assert_eq!(
            shake_hands(ours.client.clone(), theirs.server.clone()),
            Err(refused.clone())
        );
        // This client accepts our server, but its own key comes from another secret, so the server refuses it.
        let credulous = Arc::new(KeyVerifier::Only(public_key_of(&ours)));
        let (key, pair) = key_pair(&secret('b').peer_seed()).unwrap();
        let params = rcgen::CertificateParams::new([CERTIFICATE_NAME.to_owned()]).unwrap();
        let chain = vec![params.self_signed(&pair).unwrap().der().clone()];
        let builder = |verifier: Arc<KeyVerifier>| {
            ClientConfig::builder_with_provider(tls_provider())
                .with_protocol_versions(&[&TLS13])
                .unwrap()
                .dangerous()
                .with_custom_certificate_verifier(verifier)
        };
        let intruder = builder(credulous.clone()).with_client_auth_cert(chain, key.into());
        let result = shake_hands(Arc::new(intruder.unwrap()), ours.server.clone());
        assert_eq!(result, Err(refused));
        let nobody = Arc::new(builder(credulous).with_no_client_auth());
        assert!(shake_hands(nobody, ours.server).is_err());
    }

    /// A node that has a certificate of the cluster but not its private key gets no link.
    #[test]
    fn the_public_key_alone_does_not_open_a_link() {
        let ours = PeerTls::new(&secret('a')).unwrap();
        let verifier = KeyVerifier::Only(public_key_of(&ours));
        let (_, pair) = key_pair(&secret('a').peer_seed()).unwrap();
        let params = rcgen::CertificateParams::new([CERTIFICATE_NAME.to_owned()]).unwrap();
        let certificate = params.self_signed(&pair).unwrap().der().clone();
        let (other, _) = key_pair(&secret('b').peer_seed()).unwrap();
        let other = rustls::crypto::ring::sign::any_eddsa_type(&other).unwrap();
        let resolver = rustls::sign::CertifiedKey::new(vec![certificate], other);
        let thief = ServerConfig::builder_with_provider(tls_provider())
            .with_protocol_versions(&[&TLS13])
            .unwrap()
            .with_client_cert_verifier(Arc::new(verifier))
            .with_cert_resolver(Arc::new(rustls::sign::SingleCertAndKey::from(resolver)));
        assert!(shake_hands(ours.client, Arc::new(thief)).is_err());
    }

    fn public_key_of(tls: &PeerTls) -> Vec<u8> {
        let (_, pair) = key_pair(&secret('a').peer_seed()).unwrap();
        let params = rcgen::CertificateParams::new([CERTIFICATE_NAME.to_owned()]).unwrap();
        assert_eq!(tls.name, ServerName::try_from(CERTIFICATE_NAME).unwrap());
        public_key(params.self_signed(&pair).unwrap().der()).unwrap()
    }
}
