//! A browser that reaches a bridge under a host name, and trusts one root.

use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use chat_common::tls_provider::tls_provider;
use futures_util::{SinkExt, StreamExt};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::{WebSocketStream, client_async};

use super::HOST;
use crate::support::DEADLINE;
use crate::support::web::parse_response;

pub struct Visitor {
    address: SocketAddr,
    connector: TlsConnector,
}

pub struct Tab(WebSocketStream<TlsStream<TcpStream>>);

impl Visitor {
    pub fn new(address: SocketAddr, root: &Path) -> Visitor {
        let mut roots = RootCertStore::empty();
        roots
            .add(CertificateDer::from_pem_file(root).unwrap())
            .unwrap();
        let provider = tls_provider();
        let usual = WebPkiServerVerifier::builder_with_provider(roots.into(), provider.clone());
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(AsWhenNew(usual.build().unwrap())));
        let mut config = config.with_no_client_auth();
        config.resumption = rustls::client::Resumption::disabled();
        let connector = Arc::new(config).into();
        Visitor { address, connector }
    }

    pub async fn connect(&self) -> io::Result<TlsStream<TcpStream>> {
        let stream = TcpStream::connect(self.address).await?;
        let connecting = self.connector.connect(HOST.try_into().unwrap(), stream);
        timeout(DEADLINE, connecting).await.unwrap()
    }

    pub async fn certificate(&self) -> CertificateDer<'static> {
        let stream = self.connect().await.unwrap();
        stream.get_ref().1.peer_certificates().unwrap()[0].clone()
    }

    pub async fn get(&self, path: &str) -> String {
        let mut stream = self.connect().await.unwrap();
        let asked = format!("GET {path} HTTP/1.1\r\nHost: {HOST}\r\nConnection: close\r\n\r\n");
        stream.write_all(asked.as_bytes()).await.unwrap();
        let mut answer = Vec::new();
        let read = timeout(DEADLINE, stream.read_to_end(&mut answer)).await;
        read.unwrap().unwrap();
        let response = parse_response(&answer);
        assert_eq!(response.status, 200);
        String::from_utf8(response.body).unwrap()
    }

    pub async fn open(&self) -> Tab {
        let mut request = format!("wss://{HOST}/ws").into_client_request().unwrap();
        let origin = format!("https://{HOST}").parse().unwrap();
        request.headers_mut().insert("origin", origin);
        let opening = client_async(request, self.connect().await.unwrap());
        Tab(timeout(DEADLINE, opening).await.unwrap().unwrap().0)
    }
}

impl Tab {
    pub async fn request(&mut self, mut frame: Value) -> Value {
        frame["re"] = json!(1);
        self.0.send(Message::text(frame.to_string())).await.unwrap();
        loop {
            let message = timeout(DEADLINE, self.0.next()).await.unwrap();
            if let Message::Text(text) = message.unwrap().unwrap() {
                let frame: Value = serde_json::from_str(&text).unwrap();
                if frame["re"] == 1 {
                    return frame;
                }
            }
        }
    }
}

/// Checks a certificate at the time when it was issued, so that no test races one that lasts a few seconds.
#[derive(Debug)]
struct AsWhenNew(Arc<WebPkiServerVerifier>);

impl ServerCertVerifier for AsWhenNew {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        issuers: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let (_, read) = x509_parser::parse_x509_certificate(own).unwrap();
        let issued = read.validity().not_before.timestamp().unsigned_abs();
        let issued = UnixTime::since_unix_epoch(Duration::from_secs(issued));
        self.0.verify_server_cert(own, issuers, name, ocsp, issued)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.0.verify_tls12_signature(message, own, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.0.verify_tls13_signature(message, own, signature)
    }

    /// The bridge must have ordered its certificate for a key of this kind.
    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        vec![SignatureScheme::ECDSA_NISTP256_SHA256]
    }
}
