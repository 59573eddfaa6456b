import PodModel
import Testing

@Suite struct OSReleaseTests {
    @Test(arguments: [
        ("ID=debian\nPRETTY_NAME=\"Debian 13 (trixie)\"\nNAME=x\n", "Debian 13 (trixie)"),
        ("PRETTY_NAME='A \"B\"'", "A \"B\""), (#"PRETTY_NAME="A \"B\" \$1""#, #"A "B" $1"#),
        ("PRETTY_NAME=Gentoo\r\n", "Gentoo"), ("#PRETTY_NAME=x\n", "Linux"), ("", "Linux"),
    ])
    func `the OS image is the unquoted PRETTY_NAME`(text: String, name: String) {
        #expect(OSRelease.prettyName(in: text) == name)
    }
}
