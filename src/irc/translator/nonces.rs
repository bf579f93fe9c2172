//! The nonces of one connection's writes, by which the connection also recognizes its own messages.

use chat_protocol::Nonce;

use crate::render::Kind;

/// Makes nonces of a kind's prefix, the connection's id, and a count.
pub(super) struct Nonces {
    /// A random number that no other connection has.
    connection: u64,
    count: u64,
}

impl Nonces {
    pub(super) fn new(connection: u64) -> Nonces {
        Nonces {
            connection,
            count: 0,
        }
    }

    pub(super) fn next(&mut self, kind: Kind) -> Nonce {
        self.count += 1;
        let text = format!("{}{:x}", self.start(kind), self.count);
        Nonce::parse(&text).expect("it is short and ASCII")
    }

    /// Returns whether this connection has made the nonce for a message of this kind.
    pub(super) fn has_made(&self, nonce: &Nonce, kind: Kind) -> bool {
        nonce.as_str().starts_with(&self.start(kind))
    }

    fn start(&self, kind: Kind) -> String {
        format!("{}{:016x}", kind.nonce_prefix(), self.connection)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_connection_recognizes_only_its_own_nonces() {
        let mut own = Nonces::new(7);
        let mut other = Nonces::new(8);
        for kind in [Kind::Plain, Kind::Action, Kind::Notice] {
            let nonce = own.next(kind);
            assert!(own.has_made(&nonce, kind));
            assert!(!own.has_made(&other.next(kind), kind));
        }
        let quoting = Nonce::parse(&format!("copy-of-{}", own.next(Kind::Plain))).unwrap();
        assert!(!own.has_made(&quoting, Kind::Plain));
    }
}
