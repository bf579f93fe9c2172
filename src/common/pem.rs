//! Reads the certificates and private keys of a PEM file.
//!
//! The parser passes over a section that does not begin at the start of a line, and merges one that lacks its last line
//! with the next. A chain would silently lose a certificate, so this module rejects such files.

use std::io;
use std::path::Path;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::text_file::{self, DecodeError};

#[derive(Debug)]
pub struct PemFile {
    /// All certificates of the file.
    pub certificates: Vec<CertificateDer<'static>>,
    /// The keys that are undamaged, and have no password.
    pub keys: Vec<PrivateKeyDer<'static>>,
}

#[derive(Debug, thiserror::Error)]
pub enum PemError {
    #[error("cannot be read: {0}")]
    Unread(#[from] io::Error),
    #[error("{0}; if it is binary (DER or PKCS#12), convert it to PEM with openssl")]
    NotText(#[from] DecodeError),
    #[error("line {0} has something before -----BEGIN: add a line break there")]
    JoinedLine(usize),
    #[error(
        "a certificate in it is damaged, or has lost its line breaks; copy the file again, whole"
    )]
    Damaged,
}

impl PemFile {
    /// # Errors
    /// If the file cannot be read, is not text, or has a certificate that cannot be parsed.
    pub fn read(path: &Path) -> Result<PemFile, PemError> {
        PemFile::parse(&text_file::decode(&std::fs::read(path)?)?)
    }

    /// # Errors
    /// If the text has a certificate that cannot be parsed.
    pub fn parse(text: &str) -> Result<PemFile, PemError> {
        let is_joined = |line: &str| line.rfind("-----BEGIN ").is_some_and(|at| at > 0);
        let mut lines = text.split('\n');
        if let Some(at) = lines.position(|line| line.split('\r').any(is_joined)) {
            return Err(PemError::JoinedLine(at + 1));
        }
        let bytes = text.as_bytes();
        let certificates = Vec::from_iter(CertificateDer::pem_slice_iter(bytes).flatten());
        let is_start = |marker: &&str| marker.split_whitespace().eq(["BEGIN", "CERTIFICATE"]);
        if certificates.len() != text.split("-----").filter(is_start).count() {
            return Err(PemError::Damaged);
        }
        Ok(PemFile {
            certificates,
            keys: PrivateKeyDer::pem_slice_iter(bytes).flatten().collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: &str = "-----BEGIN CERTIFICATE-----\nAQID\n-----END CERTIFICATE-----\n";
    const SECOND: &str = "-----BEGIN CERTIFICATE-----\nBAUG\n-----END CERTIFICATE-----\n";

    fn certificates(content: impl AsRef<[u8]>) -> Result<Vec<Vec<u8>>, String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, content).unwrap();
        let pem = PemFile::read(file.path()).map_err(|error| error.to_string())?;
        Ok(pem.certificates.iter().map(|der| der.to_vec()).collect())
    }

    fn utf16(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    }

    #[test]
    fn a_file_gives_the_same_certificates_however_it_was_saved() {
        let chain = format!("{FIRST}{SECOND}");
        let key_with_password = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\n\
            AAAA\n-----END RSA PRIVATE KEY-----\n";
        for saved in [
            chain.trim_end().into(),
            chain.replace('\n', "\r\n").into(),
            chain.replace('\n', "\r").into(),
            chain.replace('\n', " \n").into(),
            format!("\u{feff}{chain}").into(),
            format!("\u{feff}{FIRST}\u{feff}{SECOND}").into(),
            format!("subject=Müller\n{FIRST}\n# The issuer\n{SECOND}").into(),
            format!("{FIRST}{key_with_password}{SECOND}").into(),
            utf16(&format!("\u{feff}{chain}")),
        ] {
            assert_eq!(certificates(&saved).unwrap(), [[1, 2, 3], [4, 5, 6]]);
        }
    }

    #[test]
    fn a_file_that_would_lose_a_certificate_is_refused_with_the_cause() {
        let chain = format!("{FIRST}{SECOND}");
        let joined = format!("{}{SECOND}", FIRST.trim_end());
        let without_end = chain.replacen("-----END CERTIFICATE-----\n", "", 1);
        for (saved, cause) in [
            (joined.into(), "line 3 has something before -----BEGIN"),
            (format!("{FIRST}  {SECOND}").into(), "line 4 has something"),
            (chain.replace('\n', " ").into(), "line 1 has something"),
            (FIRST.replace('\n', " ").into(), "has lost its line breaks"),
            (without_end.into(), "is damaged"),
            (chain[..chain.len() - 9].into(), "is damaged"),
            (chain.replace("BAUG", "B!UG").into(), "is damaged"),
            (utf16(&chain), "UTF-16 without a byte order mark"),
            (b"\x30\x82\x01\x0a".to_vec(), "binary (DER or PKCS#12)"),
        ] {
            let error = certificates(&saved).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }
}
