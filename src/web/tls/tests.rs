use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair, date_time_ymd};
use tempfile::TempDir;

use super::*;

/// A root authority, an intermediate one, and a certificate that they issued for `localhost`.
struct TestAuthority {
    root: String,
    intermediate: String,
    server: String,
    /// A certificate for the same key as `server`, but it expired in 2001.
    expired: String,
    key: String,
}

impl TestAuthority {
    fn new() -> TestAuthority {
        let authority = |name: &str| {
            let mut params = certificate_params(name, Vec::new());
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            (params, KeyPair::generate().unwrap())
        };
        let (root, root_key) = authority("Office Root");
        let (intermediate, intermediate_key) = authority("Office Intermediate");
        let key = KeyPair::generate().unwrap();
        let mut server = certificate_params("localhost", vec!["localhost".to_owned()]);
        let by_root = Issuer::from_params(&root, &root_key);
        let by_intermediate = Issuer::from_params(&intermediate, &intermediate_key);
        let signed = server.signed_by(&key, &by_intermediate).unwrap();
        server.not_after = date_time_ymd(2001, 2, 3);
        let expired = server.signed_by(&key, &by_intermediate).unwrap();
        let intermediate = intermediate.signed_by(&intermediate_key, &by_root);
        TestAuthority {
            root: root.self_signed(&root_key).unwrap().pem(),
            intermediate: intermediate.unwrap().pem(),
            server: signed.pem(),
            expired: expired.pem(),
            key: key.serialize_pem(),
        }
    }

    fn chain(&self) -> String {
        format!("{}{}", self.server, self.intermediate)
    }
}

fn certificate_params(name: &str, hosts: Vec<String>) -> CertificateParams {
    let mut params = CertificateParams::new(hosts).unwrap();
    params.distinguished_name.push(DnType::CommonName, name);
    params
}

fn load_files(
    certificate: impl AsRef<[u8]>,
    key: impl AsRef<[u8]>,
) -> (TempDir, Result<Tls, TlsError>) {
    let folder = tempfile::tempdir().unwrap();
    let certificate_path = folder.path().join("c.pem");
    let key_path = folder.path().join("k.pem");
    std::fs::write(&certificate_path, certificate).unwrap();
    std::fs::write(&key_path, key).unwrap();
    let loaded = Tls::load(&certificate_path, &key_path);
    (folder, loaded)
}

/// Loads a certificate file and a key file. Returns the names of the certificates that the web bridge would send to
/// browsers, and the warnings about these certificates.
fn served_certificates(
    certificate: impl AsRef<[u8]>,
    key: impl AsRef<[u8]>,
) -> (Vec<String>, Vec<String>) {
    let served = load_files(certificate, key)
        .1
        .unwrap()
        .resolver
        .current()
        .unwrap();
    let names = served
        .key
        .cert
        .iter()
        .map(|one| chain::certificate_name(one));
    let doubts = served.warnings.iter().map(ToString::to_string);
    (names.collect(), doubts.collect())
}

/// Loads a certificate file and a key file that the web bridge must refuse. Returns its error, which must be one line.
fn load_error(certificate: impl AsRef<[u8]>, key: impl AsRef<[u8]>) -> String {
    let (folder, loaded) = load_files(certificate, key);
    let told = loaded.unwrap_err().to_string();
    assert_eq!(told.lines().count(), 1, "{told}");
    told.replace(&format!("{}/", folder.path().display()), "")
}

#[test]
fn certificates_in_any_order_and_encoding_are_served_in_the_right_order() {
    let office = TestAuthority::new();
    let server = &office.server;
    let intermediate = &office.intermediate;
    let key = &office.key;
    for (how, file) in [
        ("right", office.chain()),
        (
            "marked at its beginning",
            format!("\u{feff}{}", office.chain()),
        ),
        (
            "marked in the middle",
            format!("{server}\u{feff}{intermediate}"),
        ),
        ("the other way round", format!("{intermediate}{server}")),
        ("with the key first", format!("{key}{}", office.chain())),
        (
            "with Windows' line ends",
            office.chain().replace('\n', "\r\n"),
        ),
        (
            "behind the one of last year",
            format!("{}{}", office.expired, office.chain()),
        ),
    ] {
        let (names, doubts) = served_certificates(&file, key);
        assert_eq!(names, ["localhost", "Office Intermediate"], "{how}");
        assert_eq!(doubts, [""; 0], "{how}");
    }
    let utf_16 = |text: &str| -> Vec<u8> {
        let marked = format!("\u{feff}{text}");
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    assert_eq!(
        served_certificates(utf_16(&office.chain()), utf_16(key))
            .0
            .len(),
        2
    );
    let whole = format!("{}{}{server}", office.root, office.intermediate);
    let names = served_certificates(whole, format!("\u{feff}{key}")).0;
    assert_eq!(names, ["localhost", "Office Intermediate", "Office Root"]);
    // The certificate and key are in one file, after an unrelated key.
    let other = TestAuthority::new().key;
    let both = format!("{other}{key}{}", office.chain());
    assert_eq!(served_certificates(&both, &both).0.len(), 2);
}

#[test]
fn a_certificate_that_browsers_would_refuse_is_served_with_a_warning() {
    let office = TestAuthority::new();
    let doubts = |file: String| served_certificates(file, &office.key).1;
    assert_eq!(
        doubts(format!("{}{}", office.expired, office.intermediate)),
        ["the certificate of localhost expired on 2001-02-03, and browsers reject it; renew it"]
    );
    let missing = doubts(office.server.clone());
    assert_eq!(missing.len(), 1, "{missing:?}");
    assert!(
        missing[0].contains("issued by Office Intermediate"),
        "{missing:?}"
    );
    let key = KeyPair::generate().unwrap();
    let made = |params: &CertificateParams| {
        let certificate = params.self_signed(&key).unwrap().pem();
        served_certificates(certificate, key.serialize_pem()).1
    };
    let nobody = made(&certificate_params("chat.example", Vec::new()));
    assert!(nobody[0].contains("names no host"), "{nobody:?}");
    let mut later = certificate_params("localhost", vec!["127.0.0.1".to_owned()]);
    assert_eq!(made(&later), [""; 0]);
    later.not_before = date_time_ymd(3000, 1, 1);
    assert!(made(&later)[0].contains("valid from 3000-01-01 only"));
}

#[test]
fn a_certificate_causes_a_warning_two_weeks_before_it_expires() {
    let office = TestAuthority::new();
    let expired = PemFile::parse(&office.expired).unwrap().certificates;
    let end = date_time_ymd(2001, 2, 3).unix_timestamp();
    let doubts = |days: i64| {
        let chain = Chain::build(&expired, None, end - days * 86_400).unwrap();
        assert_eq!(chain.expires_at, end);
        chain
            .warnings
            .into_iter()
            .map(|doubt| doubt.to_string())
            .collect::<Vec<_>>()
    };
    assert!(doubts(13)[0].contains("expires on 2001-02-03"));
    assert!(!doubts(15)[0].contains("expires"));
}

fn pem_section(label: &str) -> String {
    format!("-----BEGIN {label}-----\nAAAA\n-----END {label}-----\n")
}

#[test]
fn an_invalid_certificate_file_is_reported_with_advice() {
    let office = TestAuthority::new();
    let certificate = office.chain();
    let key = office.key.clone();
    for (certificate, words) in [
        (String::new(), "c.pem: there is no certificate in it"),
        (key.clone(), "c.pem: there is no certificate in it"),
        (
            pem_section("CERTIFICATE REQUEST"),
            "c.pem: there is no certificate in it",
        ),
        (
            certificate.replace("MII", "!!!"),
            "c.pem: a certificate in it is damaged",
        ),
        (
            certificate.clone() + &pem_section("CERTIFICATE"),
            "c.pem: certificate 3 in it is damaged",
        ),
        (
            format!("{}{}", office.server.trim_end(), office.intermediate),
            "has something before -----BEGIN: add a line break there",
        ),
    ] {
        let told = load_error(certificate, &key);
        assert!(
            told.starts_with("--tls-cert ") && told.contains(words),
            "{told}"
        );
    }
}

#[test]
fn an_invalid_key_file_is_reported_with_advice() {
    let office = TestAuthority::new();
    let certificate = office.chain();
    let key = office.key.clone();
    let old_style = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\
        DEK-Info: AES-256-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----\n";
    for (key, words) in [
        (
            certificate.clone(),
            "k.pem: there is no usable private key in it",
        ),
        (
            pem_section("PUBLIC KEY"),
            "k.pem: there is no usable private key in it",
        ),
        (pem_section("ENCRYPTED PRIVATE KEY"), "without a password"),
        (old_style.to_owned(), "without a password"),
        (key.replace('\n', " "), "with all its line breaks"),
        (pem_section("PRIVATE KEY"), "k.pem: this key cannot be used"),
        (
            TestAuthority::new().key,
            "k.pem is not the key of the certificate in --tls-cert c.pem",
        ),
    ] {
        let told = load_error(&certificate, key);
        assert!(
            told.starts_with("--tls-key ") && told.contains(words),
            "{told}"
        );
    }
    assert_eq!(
        load_error(&key, &certificate),
        "--tls-cert c.pem holds a private key and --tls-key k.pem a certificate: exchange the two"
    );
    let missing = Tls::load(Path::new("/nowhere/c.pem"), Path::new("/nowhere/k.pem"));
    assert_eq!(
        missing.unwrap_err().to_string(),
        "--tls-cert /nowhere/c.pem: cannot be read: No such file or directory (os error 2)"
    );
}

#[test]
fn the_response_to_plain_http_states_its_correct_length() {
    let text = std::str::from_utf8(PLAIN_HTTP_RESPONSE).unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    assert!(head.contains(&format!("Content-Length: {}\r\n", body.len())));
}

#[test]
fn a_certificate_for_six_days_is_fresh_until_near_its_end() {
    for (days_left, is_fresh) in [(6, true), (1, false)] {
        let day = |offset: i64| {
            date_time_ymd(1970, 1, 1)
                + std::time::Duration::from_secs((super::now() + offset * 86_400).unsigned_abs())
        };
        let mut params = certificate_params("chat", vec!["chat.example".to_owned()]);
        let key = KeyPair::generate().unwrap();
        params.not_before = day(days_left - 6);
        params.not_after = day(days_left);
        let (_folder, tls) =
            load_files(params.self_signed(&key).unwrap().pem(), key.serialize_pem());
        assert_eq!(tls.unwrap().is_fresh(), is_fresh);
    }
}
