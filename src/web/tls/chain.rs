//! Orders certificates as browsers expect them, and finds reasons for which browsers would refuse them.

use std::fmt;

use jiff::Timestamp;
use rustls::pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;
use x509_parser::error::X509Error;
use x509_parser::extensions::GeneralName;
use x509_parser::oid_registry::OID_SIG_ED25519;
use x509_parser::prelude::FromDer;
use x509_parser::x509::X509Name;

/// A certificate causes a warning if it expires within this number of seconds: two weeks.
pub const EXPIRY_WARNING_S: i64 = 14 * 86_400;

/// A certificate whose total lifetime is under six weeks causes the expiry warning only in the last third of its
/// lifetime.
const EXPIRY_WARNING_DIVISOR: i64 = 3;

/// The server's certificate and those of its issuers, each signed by the next one.
#[derive(Debug)]
pub struct Chain {
    pub certificates: Vec<CertificateDer<'static>>,
    /// The earliest expiry among the chain's certificates, in seconds since the epoch.
    pub expires_at: i64,
    /// From this time on, the expiry is worth a warning.
    pub warns_at: i64,
    /// Reasons for which browsers may refuse the web app.
    pub warnings: Vec<CertificateWarning>,
}

/// A problem of a certificate, because of which browsers may refuse the web app, now or soon. As text, it is a sentence
/// for the log.
#[derive(Debug, PartialEq, Eq)]
pub enum CertificateWarning {
    Expired { of: String, at: i64 },
    ExpiresSoon { of: String, at: i64 },
    NotYetValid { of: String, from: i64 },
    IssuerMissing { of: String, issuer: String },
    NoHost { of: String },
    Ed25519,
}

/// Why no chain can be built.
#[derive(Debug, PartialEq, Eq)]
pub enum ChainError {
    /// The certificate with this number, counted from 1, cannot be read.
    Damaged(usize),
    /// No certificate belongs to the key.
    KeyMismatch,
}

impl Chain {
    /// Builds the chain from the certificate that matches the public key and from its issuers. If no key is given, the
    /// chain starts at the first certificate.
    ///
    /// `now` is in seconds since the epoch.
    ///
    /// # Errors
    /// When a certificate is damaged, or none belongs to this key.
    pub fn build(
        certificates: &[CertificateDer<'static>],
        key: Option<&[u8]>,
        now: i64,
    ) -> Result<Chain, ChainError> {
        let mut all = Vec::new();
        for (at, certificate) in certificates.iter().enumerate() {
            let read = X509Certificate::from_der(certificate);
            let (_, read) = read.map_err(|_| ChainError::Damaged(at + 1))?;
            all.push(read);
        }
        let own = match key {
            Some(key) => latest_expiring(&all, |_, one| one.public_key().raw == key),
            None => (!all.is_empty()).then_some(0),
        };
        let mut places = vec![own.ok_or(ChainError::KeyMismatch)?];
        let mut last = &all[places[0]];
        while !is_root(last) {
            let next = latest_expiring(&all, |at, one| {
                !places.contains(&at) && has_signed(one, last)
            });
            let Some(next) = next else { break };
            places.push(next);
            last = &all[next];
        }
        let chain: Vec<&X509Certificate> = places.iter().map(|at| &all[*at]).collect();
        let ends = without_root(&chain).map(expiry).min();
        Ok(Chain {
            certificates: places.iter().map(|at| certificates[*at].clone()).collect(),
            expires_at: ends.unwrap_or_default(),
            warns_at: without_root(&chain)
                .map(warning_time)
                .min()
                .unwrap_or_default(),
            warnings: find_warnings(&chain, now),
        })
    }
}

/// Returns the index of the certificate that expires last among those that the filter `wanted` accepts. A file may also
/// contain older certificates from before a renewal.
fn latest_expiring(
    all: &[X509Certificate],
    wanted: impl Fn(usize, &X509Certificate) -> bool,
) -> Option<usize> {
    let wanted = all.iter().enumerate().filter(|(at, one)| wanted(*at, one));
    // If several certificates expire at the same time, this chooses the first one in the file.
    let last = wanted.rev().max_by_key(|(_, one)| expiry(one));
    last.map(|(at, _)| at)
}

fn has_signed(issuer: &X509Certificate, signed: &X509Certificate) -> bool {
    let named = issuer.subject() == signed.issuer();
    let verified = || signed.verify_signature(Some(issuer.public_key()));
    // A signature with an unknown algorithm cannot be checked. In that case it is enough that the issuer's name
    // matches.
    named
        && matches!(
            verified(),
            Ok(()) | Err(X509Error::SignatureUnsupportedAlgorithm)
        )
}

fn is_root(certificate: &X509Certificate) -> bool {
    has_signed(certificate, certificate)
}

fn expiry(certificate: &X509Certificate) -> i64 {
    certificate.validity().not_after.timestamp()
}

/// Returns the certificates whose expiry matters. Browsers use their own copy of the root, so a root in the file
/// does not count.
fn without_root<'a, 'c>(
    chain: &'a [&'a X509Certificate<'c>],
) -> impl Iterator<Item = &'a X509Certificate<'c>> {
    let counts = move |(at, one): &(usize, &X509Certificate)| *at == 0 || !is_root(one);
    let chain = chain.iter().copied().enumerate();
    chain.filter(counts).map(|(_, one)| one)
}

fn warning_time(certificate: &X509Certificate) -> i64 {
    let lifetime =
        expiry(certificate).saturating_sub(certificate.validity().not_before.timestamp());
    expiry(certificate).saturating_sub(EXPIRY_WARNING_S.min(lifetime / EXPIRY_WARNING_DIVISOR))
}

fn find_warnings(chain: &[&X509Certificate], now: i64) -> Vec<CertificateWarning> {
    let mut doubts = Vec::new();
    for one in without_root(chain) {
        let of = common_name(one.subject());
        let at = expiry(one);
        let from = one.validity().not_before.timestamp();
        if at < now {
            doubts.push(CertificateWarning::Expired { of, at });
        } else if from > now {
            doubts.push(CertificateWarning::NotYetValid { of, from });
        } else if warning_time(one) < now {
            doubts.push(CertificateWarning::ExpiresSoon { of, at });
        }
    }
    let [own, issuers @ ..] = chain else {
        return doubts;
    };
    if issuers.is_empty() && !is_root(own) {
        doubts.push(CertificateWarning::IssuerMissing {
            of: common_name(own.subject()),
            issuer: common_name(own.issuer()),
        });
    }
    if !has_host_name(own) {
        doubts.push(CertificateWarning::NoHost {
            of: common_name(own.subject()),
        });
    }
    if own.public_key().algorithm.algorithm == OID_SIG_ED25519 {
        doubts.push(CertificateWarning::Ed25519);
    }
    doubts
}

/// Returns whether the certificate names a host in its subject alternative names. Browsers ignore the subject.
fn has_host_name(certificate: &X509Certificate) -> bool {
    let names = certificate.subject_alternative_name().ok().flatten();
    names.is_some_and(|names| {
        let mut names = names.value.general_names.iter();
        names.any(|name| matches!(name, GeneralName::DNSName(_) | GeneralName::IPAddress(_)))
    })
}

/// Returns the common name (CN), or the whole distinguished name if there is no CN.
fn common_name(name: &X509Name) -> String {
    let mut common = name.iter_common_name();
    let common = common.next().and_then(|name| name.as_str().ok());
    match common {
        Some(common) => common.to_owned(),
        None => name.to_string(),
    }
}

/// Returns the common name of a certificate, which must be well-formed.
#[cfg(test)]
pub fn certificate_name(certificate: &CertificateDer) -> String {
    common_name(X509Certificate::from_der(certificate).unwrap().1.subject())
}

/// Formats a time as a date in UTC, the time zone that certificates use.
fn format_date(seconds: i64) -> String {
    Timestamp::from_second(seconds).map_or_else(
        |_| "a day that no calendar has".to_owned(),
        |at| at.strftime("%Y-%m-%d").to_string(),
    )
}

impl fmt::Display for CertificateWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CertificateWarning::Expired { of, at } => write!(
                f,
                "the certificate of {of} expired on {}, and browsers reject it; renew it",
                format_date(*at)
            ),
            CertificateWarning::ExpiresSoon { of, at } => write!(
                f,
                "the certificate of {of} expires on {}; renew it",
                format_date(*at)
            ),
            CertificateWarning::NotYetValid { of, from } => write!(
                f,
                "the certificate of {of} is valid from {} only, and browsers reject it until then; is this machine's clock right?",
                format_date(*from)
            ),
            CertificateWarning::IssuerMissing { of, issuer } => write!(
                f,
                "the certificate of {of} was issued by {issuer}, whose own certificate is not in the file; \
                 browsers that do not know {issuer} reject the site's certificate; append the issuer's certificate to the file"
            ),
            CertificateWarning::NoHost { of } => write!(
                f,
                "the certificate of {of} names no host for browsers, which reject it; create one with a subjectAltName"
            ),
            CertificateWarning::Ed25519 => f.write_str(
                "the certificate has an Ed25519 key, which most browsers reject; create one with ECDSA (P-256) or RSA",
            ),
        }
    }
}
