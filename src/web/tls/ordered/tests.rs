use std::time::Duration;

use chat_common::tls_provider::tls_provider;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, Error, SignatureScheme};
use tokio::net::TcpListener;
use tokio_rustls::TlsConnector;

use super::*;
use crate::Tls;

const HOST: &str = "chat.example.test";
const DIGEST: [u8; 32] = [7; 32];
const DAY_S: i64 = 86_400;

/// Returns a key and a certificate that lasts from the first of January 2100 for so many days.
fn pem(host: &str, days: u64) -> String {
    let key = new_key().unwrap();
    let mut params = CertificateParams::new([host.to_owned()]).unwrap();
    params.not_before = rcgen::date_time_ymd(2100, 1, 1);
    params.not_after = params.not_before + Duration::from_secs(days * 86_400);
    key.serialize_pem() + &params.self_signed(&key).unwrap().pem()
}

#[derive(Debug, PartialEq)]
enum Outcome {
    Http,
    Challenge,
    Refused,
}

async fn handshake(tls: &Tls, name: &'static str, protocols: &[&str]) -> Outcome {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let client = TcpStream::connect(listener.local_addr().unwrap());
    let client = client.await.unwrap();
    let provider = tls_provider();
    let mut config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(AnyCertificate))
        .with_no_client_auth();
    config.alpn_protocols = protocols.iter().map(|one| (*one).into()).collect();
    let name = ServerName::try_from(name).unwrap();
    let (client, served) = tokio::join!(
        TlsConnector::from(Arc::new(config)).connect(name, client),
        tls.accept(listener.accept().await.unwrap().0, Duration::from_secs(30)),
    );
    let Ok(client) = client else {
        return Outcome::Refused;
    };
    let shown = &client.get_ref().1.peer_certificates().unwrap()[0];
    let is_challenge = shown.windows(32).any(|bytes| bytes == DIGEST);
    assert_eq!(
        served.is_none(),
        is_challenge,
        "only the challenge has no HTTP"
    );
    if is_challenge {
        Outcome::Challenge
    } else {
        Outcome::Http
    }
}

#[derive(Debug)]
struct AnyCertificate;

impl ServerCertVerifier for AnyCertificate {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        vec![SignatureScheme::ECDSA_NISTP256_SHA256]
    }
}

#[tokio::test]
async fn only_the_authoritys_check_of_this_name_gets_the_challenge() {
    let (tls, ordered) = Tls::ordered(HOST);
    ordered.serve(&pem(HOST, 90)).unwrap();
    let (digest, pending) = watch::channel(Some(DIGEST));
    let source = move |_| Box::pin(std::future::ready(*pending.borrow())) as BoxFuture<'static, _>;
    ordered.answer_checks(vec![HOST.to_owned()], ChallengeSource(Box::new(source)));
    for (name, protocols, outcome) in [
        (HOST, &["acme-tls/1"][..], Outcome::Challenge),
        ("other.example.test", &["acme-tls/1"], Outcome::Refused),
        (HOST, &["acme-tls/1", "http/1.1"], Outcome::Http),
        (HOST, &[], Outcome::Http),
    ] {
        let found = handshake(&tls, name, protocols).await;
        assert_eq!(found, outcome, "{name} {protocols:?}");
    }
    digest.send_replace(None);
    let late = handshake(&tls, HOST, &["acme-tls/1"]).await;
    assert_eq!(late, Outcome::Refused);
}

#[tokio::test]
async fn a_browser_waits_for_an_order_that_is_under_way_but_not_for_a_pause() {
    let (tls, ordered) = Tls::ordered(HOST);
    ordered.set_ordering(false);
    assert_eq!(handshake(&tls, HOST, &[]).await, Outcome::Refused);
    ordered.set_ordering(true);
    let order = async {
        while ordered.is_ordering.receiver_count() == 0 {
            tokio::task::yield_now().await;
        }
        ordered.serve(&pem(HOST, 90)).unwrap();
        ordered.set_ordering(false);
    };
    let order = tokio::time::timeout(Duration::from_secs(30), order);
    let (outcome, _) = tokio::join!(handshake(&tls, HOST, &[]), order);
    assert_eq!(outcome, Outcome::Http);
}

#[test]
fn a_certificate_is_renewed_when_a_third_of_its_lifetime_is_left() {
    let (tls, ordered) = Tls::ordered(HOST);
    let renews_at = ordered.serve(&pem(HOST, 90)).unwrap();
    assert_eq!(tls.expires() - renews_at, 30 * DAY_S);
}

#[test]
fn a_damaged_certificate_or_that_of_another_name_does_not_replace_the_served_one() {
    let (tls, ordered) = Tls::ordered(HOST);
    let good = pem(HOST, 90);
    ordered.serve(&good).unwrap();
    let expires = tls.expires();
    let other = pem("other.example.test", 6);
    assert_eq!(ordered.serve(&other), Err("it is for another name"));
    for length in [0, 100, 300, good.len() - 100] {
        assert_eq!(ordered.serve(&good[..length]), Err("it is damaged"));
    }
    assert_eq!(tls.expires(), expires);
}

#[test]
fn the_nodes_hear_the_true_end_unless_it_would_raise_an_alarm_before_the_renewal() {
    for (days, is_true) in [(90, true), (45, true), (6, false)] {
        let (tls, ordered) = Tls::ordered(HOST);
        let renews_at = ordered.serve(&pem(HOST, days)).unwrap();
        assert_eq!(ordered.end_for_alarms() == tls.expires(), is_true);
        assert!(ordered.end_for_alarms() - renews_at > 14 * DAY_S);
        ordered.set_failure(Some("refused".to_owned()));
        assert_eq!(ordered.end_for_alarms(), tls.expires());
    }
}
