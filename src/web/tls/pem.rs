//! Reads certificates and keys from a file, and tolerates common damage: editors and shells add byte order marks,
//! lose the line end between two certificates, or write another encoding.

use chat_common::text_file;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::error::FileContent;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// In DER, certificates and keys begin with this byte, the tag of an ASN.1 sequence.
const DER_SEQUENCE: u8 = 0x30;

/// In a PKCS#12 bundle, these bytes follow the outer length. They are the version number, the integer 3.
const PKCS12_VERSION: &[u8] = &[0x02, 0x01, 0x03];

/// In a binary PKCS#7 bundle, these bytes follow the outer length. They are the object identifier of signed data.
const PKCS7_SIGNED_DATA: &[u8] = &[
    0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x07, 0x02,
];

/// The certificates and keys of a file.
#[derive(Debug, Default)]
pub struct PemFile {
    /// `None` stands for a damaged certificate.
    pub certificates: Vec<Option<CertificateDer<'static>>>,
    pub keys: Vec<PrivateKeyDer<'static>>,
    /// The first thing in the file that is neither a usable certificate nor a usable private key, such as a public key.
    /// It explains the error if the file has no usable certificate or key.
    pub other: Option<FileContent>,
}

impl PemFile {
    /// Parses the bytes of a file.
    pub fn read(file: &[u8]) -> PemFile {
        let mut pem = PemFile::default();
        if let Some(content) = binary_content(file) {
            pem.other = Some(content);
            return pem;
        }
        // Comments between the sections may be in any encoding.
        let text = text_file::decode(file);
        let text = text.unwrap_or_else(|_| String::from_utf8_lossy(file).into_owned());
        let text = text.replace(BYTE_ORDER_MARK, "");
        if text.trim().is_empty() {
            pem.other = Some(FileContent::Empty);
        }
        // Splits only at the markers of sections, because the line ends between them may be lost.
        let mut parts = text.split("-----");
        while let Some(part) = parts.next() {
            if let Some(label) = part.strip_prefix("BEGIN ") {
                pem.add_section(label.trim(), parts.next().unwrap_or_default());
            }
        }
        pem
    }

    fn add_section(&mut self, label: &str, body: &str) {
        let section = format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n");
        let section = section.as_bytes();
        let other = match label {
            "CERTIFICATE" => {
                let certificate = CertificateDer::from_pem_slice(section);
                self.certificates.push(certificate.ok());
                return;
            }
            // In older key formats, a header says that the key has a password.
            _ if body.contains("ENCRYPTED") => FileContent::Encrypted,
            "ENCRYPTED PRIVATE KEY" => FileContent::Encrypted,
            "OPENSSH PRIVATE KEY" => FileContent::Ssh,
            "PUBLIC KEY" | "RSA PUBLIC KEY" => FileContent::PublicKey,
            "CERTIFICATE REQUEST" | "NEW CERTIFICATE REQUEST" => FileContent::Request,
            "PKCS7" => FileContent::Pkcs7,
            _ => {
                self.keys.extend(PrivateKeyDer::from_pem_slice(section));
                return;
            }
        };
        self.other.get_or_insert(other);
    }
}

/// Identifies a file that is not text.
fn binary_content(file: &[u8]) -> Option<FileContent> {
    match file {
        [DER_SEQUENCE, length, rest @ ..] if *length >= 0x80 => {
            let inside = rest.get(usize::from(length & 0x7f)..).unwrap_or_default();
            Some(match inside {
                _ if inside.starts_with(PKCS12_VERSION) => FileContent::Pkcs12,
                _ if inside.starts_with(PKCS7_SIGNED_DATA) => FileContent::Pkcs7,
                // Inside the outer sequence, a certificate begins with another sequence, but a key begins with an
                // integer, its version.
                [DER_SEQUENCE, ..] => FileContent::DerCertificate,
                _ => FileContent::DerKey,
            })
        }
        // Elliptic-curve keys are short, so their DER length field is a single byte.
        [DER_SEQUENCE, length, 0x02, 0x01, ..] if usize::from(*length) + 2 == file.len() => {
            Some(FileContent::DerKey)
        }
        _ => None,
    }
}
