"""RVTools workbooks as spreadsheets write them, and oversized input, all under a memory cap: large_inputs.py TWINSITE TOPOLOGY"""

import json
import resource
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

TWINSITE, TOPOLOGY = sys.argv[1:3]
CAP = 200 << 20
TITLES = ["VM", "Powerstate", "Template", "CPUs", "Memory", "Provisioned MiB"]
HEADER = "<row>" + "".join(f'<c t="s"><v>{number}</v></c>' for number in range(len(TITLES))) + "</row>"


def row(number, rest=""):
    return (f'<row r="{number}"><c r="A{number}" t="inlineStr"><is><r><t>vm</t></r><r><t>{number}</t></r>'
            '<rPh><t>x</t></rPh></is></c>'
            '<c t="str"><f>A1</f><v>poweredOn</v></c><c t="b"><v>0</v></c><c><v>2</v></c><c><v>1.024E3</v></c>'
            f"<c><v>4.096</v></c>{rest}</row>")


def relationships(**targets):
    return "<Relationships>" + "".join(f'<Relationship Id="{kind}" Type="x/{kind}" Target="{target}"/>'
                                       for kind, target in targets.items()) + "</Relationships>"


class LargeInputs(unittest.TestCase):
    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "input"

    def workbook(self, rows, strings="", prolog=""):
        with zipfile.ZipFile(self.file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as book:
            book.writestr("_rels/.rels", relationships(officeDocument="xl/workbook.xml"))
            book.writestr("xl/workbook.xml", '<workbook xmlns:r="r"><sheet name="vCPU" r:id="a"/>'
                          '<sheet name="tabvInfo" r:id="b"/>'
                                             "</workbook>")
            book.writestr("xl/_rels/workbook.xml.rels", relationships(b="/xl/s.xml", sharedStrings="t.xml"))
            book.writestr("xl/t.xml", "<sst>" + "".join(f"<si><t>{title}</t></si>" for title in TITLES) + strings + "</sst>")
            book.writestr("xl/s.xml", f"{prolog}<worksheet><sheetData>{HEADER}{rows}</sheetData></worksheet>")

    def run_capped(self, *words):
        sanitized = b"libasan" in Path(TWINSITE).read_bytes()  # it reserves terabytes
        done = subprocess.run([TWINSITE, "--json", *words], capture_output=True, text=True, timeout=120,
                              preexec_fn=lambda: sanitized or resource.setrlimit(resource.RLIMIT_DATA, (CAP, CAP)))
        return json.loads(done.stdout)

    def check(self):
        return self.run_capped("check", TOPOLOGY, "--rvtools", self.file)

    def test_ten_thousand_vms_with_all_columns(self):
        self.workbook("".join(row(number, '<c t="s"><v>0</v></c>' * 85) for number in range(2, 10002)),
                      "".join(f"<si><t>string number {number}</t></si>" for number in range(200000)))
        sites = self.check()["rvtools"]["sites"].values()
        self.assertEqual([sum(site[key] for site in sites) for key in ("vms", "cpus", "memory_mib", "disk_mib")],
                         [10000, 20000, 10240000, 40000])

    def test_damaged_and_oversized_workbooks(self):
        for expected, arguments in {"more rows or columns": (row(2, '<c r="ZZZ2"><v>1</v></c>'),),
                                    "string that is missing": ('<row><c t="s"><v>6</v></c></row>',),
                                    "s.xml is damaged": (row(2)[:-3],),
                                    "document type": (row(2), "", '<!DOCTYPE a [<!ENTITY b "c">]>'),
                                    "too much text": (row(2), f"<si><t>{'x' * 255}</t></si>" * 270000)}.items():
            self.workbook(*arguments)
            self.assertIn(expected, json.dumps(self.check()))
        self.file.write_bytes(self.file.read_bytes()[:-30])
        self.assertIn("truncated or damaged", json.dumps(self.check()))

    def test_oversized_text(self):
        for filler, expected in {",": "more than 16384 cells", "\n": "more than 1048576 lines"}.items():
            self.file.write_text("VM,Powerstate,CPUs,Memory\n" + filler * (20 << 20))
            self.assertIn(expected, json.dumps(self.check()))
        items = "<Item><ResourceType>10</ResourceType></Item>" * 50000
        for suffix, text, expected in ((".vmx", "a=b\n" * (1 << 20), "more than 20000 lines"),
                                       (".ovf", f"<Envelope><VirtualSystem>{items}</VirtualSystem></Envelope>", "2048 entries")):
            self.file.with_suffix(suffix).write_text(text)
            reply = self.run_capped("vm", "import", "a", self.file.with_suffix(suffix), "--site", "rz1", "--topology", TOPOLOGY)
            self.assertIn(expected, json.dumps(reply))


unittest.main(argv=sys.argv[:1])
